package io.cyxcloud.machine.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cyxcloud.ingest.keys.SecretLock;
import io.cyxcloud.machine.peer.PeerCall.Introduction;
import io.cyxcloud.machine.peer.PeerClient.Target;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * A shared secret from which a new machine derives its own {@link JoinToken}. A member vouches for
 * the CA's fingerprint with it. The token then travels only to a holder of that CA's certificate,
 * so relaying the introduction gains nothing. Thread-safe.
 */
final class JoinSecret {
    private static final int BYTES_MIN = 32;
    private static final int BYTES_MAX = 4_096;

    private final String keyHex;

    private JoinSecret(byte[] secret) {
        this.keyHex = HexFormat.of().formatHex(secret);
    }

    /** Returns empty for an empty path. Throws {@link OperatorException} for an unusable file. */
    static Optional<JoinSecret> read(String file) {
        if (file.isEmpty()) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            String text = new String(in.readNBytes(BYTES_MAX), UTF_8).strip();
            if (text.length() < BYTES_MIN || text.contains("\ufffd") || in.read() >= 0) {
                throw new OperatorException(
                        "%s: expected a join secret of %d to %d characters, as from 'openssl rand -hex 32'"
                                .formatted(file, BYTES_MIN, BYTES_MAX));
            }
            return Optional.of(new JoinSecret(text.getBytes(UTF_8)));
        } catch (IOException e) {
            throw new OperatorException("machine.joinSecretFile cannot be read: " + e, e);
        }
    }

    /** The challenge prevents a replay that names a retired CA. */
    Introduction introduce(UUID challenge, UUID cluster, String fingerprint) {
        return new Introduction(
                cluster, fingerprint, sign("member " + challenge + cluster + fingerprint));
    }

    /** Returns whether a token's secret was derived for this machine. */
    boolean admits(String tokenSecret, UUID cluster, UUID machine) {
        return MessageDigest.isEqual(
                tokenSecret(cluster, machine).getBytes(UTF_8), tokenSecret.getBytes(UTF_8));
    }

    /** Returns a token for the first peer that has this secret. Blocks; throws if there is none. */
    JoinToken tokenFor(UUID machine, List<InetSocketAddress> peers) throws IOException {
        PeerClient client = new PeerClient(PeerSockets.unverified());
        Set<String> failures = new TreeSet<>();
        for (InetSocketAddress address : peers) {
            Target target = new Target(address, _ -> true);
            UUID challenge = UUID.randomUUID();
            try {
                Introduction peer =
                        client.call(target, PeerCall.INTRODUCE, challenge, PeerClient.LOCAL_WORK);
                if (peer.equals(introduce(challenge, peer.cluster(), peer.fingerprint()))) {
                    return new JoinToken(
                            peer.cluster(),
                            peer.fingerprint(),
                            tokenSecret(peer.cluster(), machine),
                            List.of(address));
                }
                failures.add(target + " has a different join secret");
            } catch (IOException | OperatorException e) {
                failures.add(target + ": " + e.getMessage());
            }
        }
        throw new IOException(
                peers.isEmpty() ? "no --peer has an address yet" : String.join("; ", failures));
    }

    private String tokenSecret(UUID cluster, UUID machine) {
        return sign("applicant " + cluster + machine);
    }

    private String sign(String text) {
        return SecretLock.hmac(keyHex, text).substring(0, 2 * JoinToken.SECRET_BYTES);
    }
}
