package io.cyxcloud.runtime.log;

import io.cyxcloud.runtime.access.ClusterTls;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.utils.Utils;

/** Explains why a client's security settings do not fit the brokers. Blocking; thread-safe. */
public final class BrokerSecurity {
    private static final String PLAINTEXT_ADVICE =
            "for an external Kafka without TLS, set kafka.properties to"
                    + " security.protocol=PLAINTEXT";
    private static final int PROBE_TIMEOUT_MS = 500;
    private static final short API_VERSIONS = 18;
    private static final int CORRELATION_ID = 0x6379_7821;

    private BrokerSecurity() {}

    /**
     * Throws OperatorException if the settings need the cluster's TLS files and one is unusable.
     */
    static void requireFiles(CyxConfig.Kafka config) {
        if (!ClusterTls.isUsedBy(config.properties())) {
            return;
        }
        try {
            var _ = ClusterTls.client(config.properties());
        } catch (UncheckedIOException e) {
            throw new OperatorException(
                    ("no certificate for the brokers at %s: %s. Start 'cyxcloud server' as this user, pass --data with the directory of a local server, or set tls.* to files from 'cyxcloud pki"
                                    + " issue'; %s")
                            .formatted(config.bootstrapServers(), reason(e), PLAINTEXT_ADVICE),
                    e);
        }
    }

    /** Describes why TLS files cannot be loaded. */
    public static String reason(UncheckedIOException failure) {
        return failure.getCause() instanceof NoSuchFileException missing
                ? missing.getFile() + " does not exist"
                : String.valueOf(failure.getMessage());
    }

    /** Throws OperatorException if a request failed for a reason that waiting does not resolve. */
    static void requireCompatible(CyxConfig.Kafka config, Exception failure) {
        if (failure.getCause() instanceof AuthenticationException rejected) {
            Throwable root = rejected;
            while (root.getCause() != null) {
                root = root.getCause();
            }
            throw new OperatorException(
                    "authentication with the brokers at %s failed (%s): %s"
                            .formatted(
                                    config.bootstrapServers(),
                                    root.getMessage(),
                                    ClusterTls.isUsedBy(config.properties())
                                            ? "tls.certificate and the brokers' certificates must"
                                                    + " be from the CA in tls.authority, and"
                                                    + " neither expired nor revoked"
                                            : "check the security settings in kafka.properties"),
                    failure);
        }
        String first = config.bootstrapServers().split(",", -1)[0].strip();
        if (usesTls(config) && respondsInPlaintext(first)) {
            throw new OperatorException(
                    "the broker at %s does not use TLS: %s".formatted(first, PLAINTEXT_ADVICE),
                    failure);
        }
    }

    /** Returns text to append to the report that no broker responds. It may be empty. */
    static String hint(CyxConfig.Kafka config) {
        return usesTls(config)
                ? ""
                : " (kafka.properties turns TLS off, which only an external Kafka accepts)";
    }

    private static boolean usesTls(CyxConfig.Kafka config) {
        return config.properties().getOrDefault(ClusterTls.PROTOCOL, "").matches("(?i).*SSL");
    }

    /** Sends an ApiVersions request, which every plaintext listener answers without a login. */
    private static boolean respondsInPlaintext(String address) {
        String host = Utils.getHost(address);
        Integer port = Utils.getPort(address);
        if (host == null || port == null) {
            return false;
        }
        ByteBuffer request = ByteBuffer.allocate(14);
        // size, API key, version, correlation id, length of the client id
        request.putInt(10).putShort(API_VERSIONS).putShort((short) 0);
        request.putInt(CORRELATION_ID).putShort((short) 0);
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), PROBE_TIMEOUT_MS);
            socket.setSoTimeout(PROBE_TIMEOUT_MS);
            socket.getOutputStream().write(request.array());
            DataInputStream response = new DataInputStream(socket.getInputStream());
            return response.readInt() > 0 && response.readInt() == CORRELATION_ID;
        } catch (IOException e) {
            return false;
        }
    }
}
