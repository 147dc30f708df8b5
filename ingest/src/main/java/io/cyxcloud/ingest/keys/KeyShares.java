package io.cyxcloud.ingest.keys;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.ingest.error.IngestException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.bouncycastle.crypto.threshold.ShamirSecretSplitter;
import org.bouncycastle.crypto.threshold.ShamirSecretSplitter.Algorithm;
import org.bouncycastle.crypto.threshold.ShamirSplitSecret;
import org.bouncycastle.crypto.threshold.ShamirSplitSecretShare;

/**
 * Splits a key file into shares with Shamir's scheme ("How to share a secret", 1979), bytewise over
 * GF(2^8). A threshold number of shares recovers all keys, and fewer reveal nothing. Each share is
 * one line:
 *
 * <pre>
 * cyx-share-1 &lt;set, 8 hex digits&gt; &lt;shares needed&gt; &lt;share number&gt; &lt;hex digits&gt; &lt;checksum, 8&gt;
 * </pre>
 *
 * The checksum is a prefix of the SHA-256 of the preceding text. It detects errors in lines copied
 * by hand.
 */
public final class KeyShares {
    public static final int SHARES_MAX = 255;

    private static final String FORMAT = "cyx-share-1";
    private static final int CHECK_BYTES = 4;
    private static final HexFormat HEX = HexFormat.of();
    private static final SecureRandom RANDOM = new SecureRandom();

    private record Share(String set, int needed, int number, Bytes content) {}

    private KeyShares() {}

    /**
     * Splits all keys into shares.
     *
     * @param count the number of shares, 2 to {@link #SHARES_MAX}
     * @param needed the number of shares required for recovery, 2 to {@code count}
     */
    public static List<String> split(KeySet keys, int count, int needed) {
        if (needed < 2 || needed > count || count > SHARES_MAX) {
            throw keyError(
                    "%d of %d shares: expected 2 to 255 shares, and a threshold from 2 to the number of shares"
                            .formatted(needed, count));
        }
        byte[] text = KeyFile.text(keys, null).getBytes(StandardCharsets.US_ASCII);
        String set = "%08x".formatted(RANDOM.nextInt());
        try {
            ShamirSplitSecretShare[] shares =
                    ShamirSecretSplitter.getInstance(Algorithm.AES, text.length, RANDOM)
                            .resplit(text, needed, count)
                            .getSecretShares();
            return IntStream.range(0, count)
                    .mapToObj(i -> line(set, needed, i + 1, shares[i]))
                    .toList();
        } finally {
            Arrays.fill(text, (byte) 0);
        }
    }

    /** Recovers the keys. Throws {@code KEY} if the shares are invalid or insufficient. */
    public static KeySet join(List<String> lines) {
        SortedMap<Integer, Share> shares = new TreeMap<>();
        lines.stream().map(KeyShares::parse).forEach(share -> shares.put(share.number, share));
        if (shares.isEmpty()) {
            throw keyError("no shares were given");
        }
        Share first = shares.values().iterator().next();
        if (shares.values().stream().anyMatch(share -> !share.set.equals(first.set))) {
            throw keyError("the shares belong to different sets");
        }
        if (shares.size() < first.needed) {
            throw keyError(
                    "only %d distinct shares were given: %d are needed"
                            .formatted(shares.size(), first.needed));
        }
        ShamirSplitSecretShare[] chosen =
                shares.values().stream()
                        .limit(first.needed)
                        .map(share ->
                                new ShamirSplitSecretShare(share.content.toArray(), share.number))
                        .toArray(ShamirSplitSecretShare[]::new);
        try {
            byte[] text = ShamirSplitSecret.getInstance(Algorithm.AES, chosen).getSecret();
            return KeyFile.parse(
                    Path.of("the secret recovered from the shares"),
                    new String(text, StandardCharsets.US_ASCII),
                    null);
        } catch (IOException e) {
            throw new IngestException(IngestException.Kind.KEY, "the shares cannot be combined", e);
        }
    }

    private static String line(String set, int needed, int number, ShamirSplitSecretShare share) {
        try {
            String line =
                    "%s %s %d %d %s"
                            .formatted(
                                    FORMAT, set, needed, number, HEX.formatHex(share.getEncoded()));
            return line + " " + checksum(line);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Share parse(String line) {
        String[] fields = line.strip().split("\\s+", -1);
        String payload = String.join(" ", Arrays.copyOf(fields, fields.length - 1));
        if (fields.length != 6
                || !fields[0].equals(FORMAT)
                || !checksum(payload).equals(fields[fields.length - 1])) {
            throw keyError("a share is damaged or invalid: it starts with " + fields[0]);
        }
        return new Share(
                fields[1],
                Integer.parseInt(fields[2]),
                Integer.parseInt(fields[3]),
                Bytes.ofHex(fields[4]));
    }

    static String checksum(String line) {
        byte[] hash = MessageDigests.sha256().digest(line.getBytes(StandardCharsets.US_ASCII));
        return HEX.formatHex(hash, 0, CHECK_BYTES);
    }

    private static IngestException keyError(String message) {
        return new IngestException(IngestException.Kind.KEY, message);
    }
}
