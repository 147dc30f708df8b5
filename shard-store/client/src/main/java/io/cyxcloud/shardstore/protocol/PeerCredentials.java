package io.cyxcloud.shardstore.protocol;

import io.cyxcloud.events.tls.TlsSnapshot;
import io.cyxcloud.events.value.TlsFiles;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.quic.Quic;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicSslEngine;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS identity and trust settings of a process, for both TCP and QUIC. Reloads its files when
 * they change: new connections use the new credentials, and existing ones continue. Unusable files
 * (partially written or mismatched) are ignored and retried later.
 *
 * <p>Thread-safe. File timestamps are checked when a connection is made, at most every half second.
 * This takes four system calls, which is acceptable on an event loop.
 */
public final class PeerCredentials {
    private static final Logger LOG = LoggerFactory.getLogger(PeerCredentials.class);
    private static final long CHECK_PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The ALPN protocol name, which QUIC requires from both ends. */
    private static final String PROTOCOL = "cyx-shards";

    private enum Side {
        SERVER,
        CLIENT,
        BROKER,
        BROKER_CLIENT
    }

    private record Loaded(TlsSnapshot snapshot, SslContext tcp, @Nullable QuicSslContext quic) {}

    private final TlsFiles files;
    private final Side side;
    private final Consumer<PeerRejection> rejections;
    private volatile Loaded loaded;
    private volatile long checkedNanos = System.nanoTime();

    private PeerCredentials(TlsFiles files, Side side, Consumer<PeerRejection> rejections)
            throws IOException {
        this.files = files;
        this.side = side;
        this.rejections = rejections;
        this.loaded = load(TlsSnapshot.read(files));
    }

    /**
     * Loads server credentials.
     *
     * @param rejections receives the reason for each rejected certificate, on any thread
     * @throws IOException if a file is unusable
     */
    public static PeerCredentials server(TlsFiles files, Consumer<PeerRejection> rejections)
            throws IOException {
        return new PeerCredentials(files, Side.SERVER, rejections);
    }

    /** Loads client credentials. Throws IOException if a file is unusable. */
    public static PeerCredentials client(TlsFiles files) throws IOException {
        return new PeerCredentials(files, Side.CLIENT, _ -> {});
    }

    /** Loads a broker's server credentials, for TCP only. Throws IOException as above. */
    public static PeerCredentials broker(TlsFiles files) throws IOException {
        return new PeerCredentials(files, Side.BROKER, _ -> {});
    }

    /**
     * Loads client credentials that accept only brokers as servers, for TCP only. Throws
     * IOException if a file is unusable.
     */
    public static PeerCredentials brokerClient(TlsFiles files) throws IOException {
        return new PeerCredentials(files, Side.BROKER_CLIENT, _ -> {});
    }

    /** Returns whether the native QUIC library is available. */
    public static boolean isQuicAvailable() {
        return Quic.isAvailable();
    }

    /** Returns a TLS engine for a TCP connection outside Netty. */
    public SSLEngine newEngine(ByteBufAllocator alloc) {
        return current().tcp().newEngine(alloc);
    }

    /** Returns a TLS handler for a TCP connection. */
    public SslHandler newHandler(ByteBufAllocator alloc) {
        return current().tcp().newHandler(alloc);
    }

    /**
     * Returns a TLS handler for a TCP connection that sends the given SNI name. See {@link
     * ServerName}.
     */
    public SslHandler newHandler(ByteBufAllocator alloc, String serverName) {
        SslHandler handler = newHandler(alloc);
        SSLParameters parameters = handler.engine().getSSLParameters();
        parameters.setServerNames(List.of(new SNIHostName(serverName)));
        handler.engine().setSSLParameters(parameters);
        return handler;
    }

    /**
     * Returns a TLS engine for a QUIC connection. Throws IllegalStateException unless {@link
     * #isQuicAvailable}.
     */
    public QuicSslEngine newQuicEngine(ByteBufAllocator alloc) {
        QuicSslContext quic = current().quic();
        if (quic == null) {
            throw new IllegalStateException("the native QUIC library is not available");
        }
        return quic.newEngine(alloc);
    }

    /**
     * Returns the identity in this process's certificate. Throws {@link ShardException} (REJECTED)
     * if it has none.
     */
    public PeerIdentity identity() {
        return PeerIdentity.of(loaded.snapshot().chain()[0]);
    }

    /** Returns the current contents of the files. */
    public TlsSnapshot snapshot() {
        return current().snapshot();
    }

    /** Returns whether the certificate is revoked by now, or its CA retired. */
    public boolean isRevoked(X509Certificate certificate) {
        return current().snapshot().isRevoked(certificate);
    }

    private Loaded current() {
        long now = System.nanoTime();
        if (now - checkedNanos > CHECK_PERIOD_NANOS) {
            refresh(now);
        }
        return loaded;
    }

    private synchronized void refresh(long now) {
        try {
            if (!loaded.snapshot().isCurrent()) {
                loaded = load(loaded.snapshot().reload());
                LOG.info("reloaded the TLS files of {}", files.certificate());
            }
        } catch (IOException e) {
            LOG.warn(
                    "changed TLS files are unusable, keeping the previous ones: {}",
                    e.getMessage());
        }
        checkedNanos = now; // Last, so that other threads wait for the new files.
    }

    private Loaded load(TlsSnapshot snapshot) throws IOException {
        PeerTrust trust = PeerTrust.of(snapshot, rejections);
        return switch (side) {
            case SERVER ->
                    new Loaded(
                            snapshot, PeerTls.server(snapshot, trust), quicServer(snapshot, trust));
            case CLIENT ->
                    new Loaded(
                            snapshot, PeerTls.client(snapshot, trust), quicClient(snapshot, trust));
            case BROKER -> new Loaded(snapshot, PeerTls.server(snapshot, trust), null);
            case BROKER_CLIENT ->
                    new Loaded(
                            snapshot, PeerTls.client(snapshot, trust.only(PeerRole.BROKER)), null);
        };
    }

    private static @Nullable QuicSslContext quicServer(TlsSnapshot files, PeerTrust trust) {
        return isQuicAvailable()
                ? QuicSslContextBuilder.forServer(files.key(), null, files.chain())
                        .trustManager(trust)
                        .clientAuth(ClientAuth.REQUIRE)
                        .applicationProtocols(PROTOCOL)
                        .sessionCacheSize(1)
                        .build()
                : null;
    }

    private static @Nullable QuicSslContext quicClient(TlsSnapshot files, PeerTrust trust) {
        return isQuicAvailable()
                ? QuicSslContextBuilder.forClient()
                        .keyManager(files.key(), null, files.chain())
                        .trustManager(trust)
                        .endpointIdentificationAlgorithm(null)
                        .applicationProtocols(PROTOCOL)
                        .build()
                : null;
    }
}
