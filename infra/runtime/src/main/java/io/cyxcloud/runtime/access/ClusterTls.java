package io.cyxcloud.runtime.access;

import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.shardstore.protocol.PeerCredentials;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.jspecify.annotations.Nullable;

/**
 * Gives Kafka's clients and brokers the same mutual TLS as the cluster's other connections: the
 * same files, reloaded when they change, and the same revocation list. A client accepts only a
 * server whose certificate has the broker role, which replaces host name verification.
 *
 * <p>Kafka creates one instance per client and listener. They share one TLS context per set of
 * files. Thread-safe.
 */
public final class ClusterTls implements SslEngineFactory {
    /** The Kafka property that selects plaintext, TLS or SASL. */
    public static final String PROTOCOL = "security.protocol";

    private static final String FACTORY = "ssl.engine.factory.class";
    private static final String CERTIFICATE = "cyxcloud.tls.certificate";
    private static final String KEY = "cyxcloud.tls.key";
    private static final String AUTHORITY = "cyxcloud.tls.authority";

    private static final Map<TlsFiles, PeerCredentials> CLIENTS = new ConcurrentHashMap<>();
    private static final Map<TlsFiles, PeerCredentials> SERVERS = new ConcurrentHashMap<>();

    private @Nullable TlsFiles files;

    /**
     * Holds the direct buffers through which BoringSSL reads and writes Kafka's heap buffers. Each
     * lives for one call and has one TLS record, so two arenas of 256 KiB chunks suffice.
     */
    private static final class Buffers {
        static final ByteBufAllocator POOL =
                new PooledByteBufAllocator(true, 1, 2, 8_192, 5, 0, 0, false);
    }

    /**
     * Returns Kafka client properties that connect with the given files, unless {@code configured}
     * already names a security protocol. Reads no file.
     */
    public static Map<String, String> clientProperties(
            Map<String, String> configured, TlsFiles files) {
        if (configured.containsKey(PROTOCOL)) {
            return configured;
        }
        Map<String, String> all = new HashMap<>(configured);
        all.put(PROTOCOL, "SSL");
        all.putAll(properties(files));
        return Map.copyOf(all);
    }

    /** Returns whether Kafka properties use the cluster's certificates. */
    public static boolean isUsedBy(Map<String, ?> properties) {
        return properties.containsKey(CERTIFICATE);
    }

    /**
     * Returns the shared client credentials of properties that {@link #isUsedBy} accepts.
     *
     * @throws UncheckedIOException if a file is unusable
     */
    public static PeerCredentials client(Map<String, ?> properties) {
        return client(files(properties));
    }

    /**
     * Returns the shared server credentials of {@link #properties}.
     *
     * @throws UncheckedIOException if a file is unusable
     */
    public static PeerCredentials server(Map<String, ?> properties) {
        return server(files(properties));
    }

    @Override
    public synchronized void configure(Map<String, ?> properties) {
        files = files(properties);
        var _ = client(files); // fail when the client is created, not at each connection
    }

    @Override
    public SSLEngine createClientSslEngine(String host, int port, String hostVerification) {
        return engine(client(configured()));
    }

    @Override
    public SSLEngine createServerSslEngine(String host, int port) {
        return engine(server(configured()));
    }

    private static SSLEngine engine(PeerCredentials credentials) {
        return new BrokerSslEngine(credentials.newEngine(Buffers.POOL), credentials);
    }

    @Override
    public boolean shouldBeRebuilt(Map<String, Object> properties) {
        return false;
    }

    @Override
    public Set<String> reconfigurableConfigs() {
        return Set.of();
    }

    @Override
    public @Nullable KeyStore keystore() {
        return null;
    }

    @Override
    public @Nullable KeyStore truststore() {
        return null;
    }

    @Override
    public void close() {}

    private synchronized TlsFiles configured() {
        if (files == null) {
            throw new IllegalStateException("the TLS files are not configured");
        }
        return files;
    }

    private static PeerCredentials client(TlsFiles files) {
        return CLIENTS.computeIfAbsent(files, _ -> load(PeerCredentials::brokerClient, files));
    }

    private static PeerCredentials server(TlsFiles files) {
        return SERVERS.computeIfAbsent(files, _ -> load(PeerCredentials::broker, files));
    }

    private interface Loader {
        PeerCredentials load(TlsFiles files) throws IOException;
    }

    private static PeerCredentials load(Loader loader, TlsFiles files) {
        try {
            return loader.load(files);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the properties that clients and brokers have in common. */
    public static Map<String, String> properties(TlsFiles files) {
        return Map.of(
                FACTORY, ClusterTls.class.getName(),
                CERTIFICATE, files.certificate().toString(),
                KEY, files.key().toString(),
                AUTHORITY, files.authority().toString());
    }

    private static TlsFiles files(Map<String, ?> properties) {
        return new TlsFiles(
                Path.of(String.valueOf(properties.get(CERTIFICATE))),
                Path.of(String.valueOf(properties.get(KEY))),
                Path.of(String.valueOf(properties.get(AUTHORITY))));
    }
}
