package io.cyxcloud.s3.proxy;

import io.cyxcloud.s3.protocol.core.Hashes;
import io.cyxcloud.s3.protocol.core.Peer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Signs and verifies the header with which a console reports the browser behind a request. Its MAC
 * covers the request's signature, so it is valid for that request only. Immutable.
 */
public final class ReportedClients {
    /** Without the prefix {@code x-cyx-}, whose headers the request's signature must cover. */
    public static final String HEADER = "cyx-console-client";

    private final byte[] key;

    /** Derives the key from the root secret, which only gateways and consoles have. */
    public ReportedClients(String rootSecret) {
        this.key = Hashes.hmacSha256(rootSecret.getBytes(StandardCharsets.UTF_8), HEADER);
    }

    /** Returns the header's value for a request with this Authorization header. */
    public String sign(Peer client, String authorization) {
        String fields =
                String.join(
                        ";",
                        client.address(),
                        client.secure() ? "https" : "http",
                        client.tlsVersion());
        return fields + ";" + Hashes.hex(Hashes.hmacSha256(key, fields + "\n" + authorization));
    }

    /** Returns the reported client, or empty unless a console made the value for this request. */
    public Optional<Peer> verify(String value, @Nullable String authorization) {
        String[] fields = value.split(";", -1);
        if (authorization == null || fields.length != 4) {
            return Optional.empty();
        }
        return Optional.of(new Peer(fields[0], fields[1].equals("https"), fields[2]))
                .filter(client -> Hashes.constantTimeEquals(sign(client, authorization), value));
    }
}
