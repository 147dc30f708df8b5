package io.cyxcloud.machine.peer;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.runtime.error.OperatorException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * Lets one machine join a cluster. The fingerprint authenticates the cluster to the machine, and
 * the secret authenticates the machine to the cluster. The text is {@code cyx1-} and, in base64url:
 *
 * <pre>
 * cluster id 16 | fingerprint 32 | secret 16 | (length 1, IP address, port 2)... | CRC-32C 4
 * </pre>
 *
 * @param fingerprint the SHA-256 of the CA certificate, in hexadecimal
 * @param secret random, in hexadecimal
 * @param addresses peer API endpoints, any of which can admit the machine
 */
record JoinToken(
        UUID cluster, String fingerprint, String secret, List<InetSocketAddress> addresses) {
    static final int ADDRESSES_MAX = 4;
    static final int SECRET_BYTES = 16;

    private static final String PREFIX = "cyx1-";
    private static final int FINGERPRINT_BYTES = 32;
    private static final int SIZE_BYTES_MAX = 256;
    private static final HexFormat HEX = HexFormat.of();

    JoinToken {
        addresses = List.copyOf(addresses);
        if (addresses.isEmpty() || addresses.size() > ADDRESSES_MAX) {
            throw new IllegalArgumentException(addresses.size() + " addresses in a join token");
        }
    }

    static String newSecret() {
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        return HEX.formatHex(secret);
    }

    /** Returns the form in which the cluster stores a secret. */
    static String digest(String secret) {
        return sha256(secret.getBytes(StandardCharsets.UTF_8));
    }

    static String fingerprint(X509Certificate authority) throws CertificateException {
        return sha256(authority.getEncoded());
    }

    /** Throws {@link OperatorException}, which does not quote the text, if it is malformed. */
    static JoinToken parse(String text) {
        try {
            if (!text.startsWith(PREFIX)) {
                throw new IllegalArgumentException("no prefix");
            }
            byte[] bytes = Base64.getUrlDecoder().decode(text.substring(PREFIX.length()));
            int end = bytes.length - Integer.BYTES;
            if (end < 0 || ByteBuffer.wrap(bytes).getInt(end) != checksum(bytes, end)) {
                throw new IllegalArgumentException("wrong checksum");
            }
            ByteBuffer in = ByteBuffer.wrap(bytes, 0, end);
            UUID cluster = new UUID(in.getLong(), in.getLong());
            String fingerprint = HEX.formatHex(take(in, FINGERPRINT_BYTES));
            String secret = HEX.formatHex(take(in, SECRET_BYTES));
            List<InetSocketAddress> addresses = new ArrayList<>();
            while (in.hasRemaining()) {
                InetAddress address =
                        InetAddress.getByAddress(take(in, Byte.toUnsignedInt(in.get())));
                addresses.add(new InetSocketAddress(address, in.getChar()));
            }
            return new JoinToken(cluster, fingerprint, secret, addresses);
        } catch (IllegalArgumentException | BufferUnderflowException | UnknownHostException e) {
            throw new OperatorException(
                    "the join token is incomplete or damaged: expected the whole line that"
                            + " 'cyxcloud join-token' prints",
                    e);
        }
    }

    String text() {
        ByteBuffer out =
                ByteBuffer.allocate(SIZE_BYTES_MAX)
                        .putLong(cluster.getMostSignificantBits())
                        .putLong(cluster.getLeastSignificantBits())
                        .put(HEX.parseHex(fingerprint))
                        .put(HEX.parseHex(secret));
        for (InetSocketAddress endpoint : addresses) {
            byte[] address = endpoint.getAddress().getAddress();
            out.put((byte) address.length).put(address).putChar((char) endpoint.getPort());
        }
        out.putInt(checksum(out.array(), out.position()));
        return PREFIX
                + Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(Arrays.copyOf(out.array(), out.position()));
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "join token for cluster " + cluster;
    }

    private static byte[] take(ByteBuffer in, int count) {
        byte[] bytes = new byte[count];
        in.get(bytes);
        return bytes;
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    private static String sha256(byte[] bytes) {
        return HEX.formatHex(MessageDigests.sha256().digest(bytes));
    }
}
