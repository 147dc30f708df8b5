package io.cyxcloud.runtime.access;

import io.cyxcloud.events.tls.TlsSnapshot;
import io.cyxcloud.shardstore.protocol.PeerCredentials;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Reports the end of a server's handshake before it decrypts a request, as the JDK's engine does.
 * Netty's engine does both in one call if the request has already arrived. Kafka then considers the
 * connection unfinished, and spins for ever instead of sending records from a file. That affects
 * followers, whose first request is a fetch.
 *
 * <p>On both ends, it also closes a connection once the peer's CA is retired. It throws nothing
 * then, because Kafka's clients do not retry after a failed authentication. One thread at a time
 * may use an instance.
 */
final class BrokerSslEngine extends SSLEngine {
    private final SSLEngine engine;
    private final PeerCredentials credentials;
    private boolean finished;
    private @Nullable TlsSnapshot verifiedWith;

    BrokerSslEngine(SSLEngine engine, PeerCredentials credentials) {
        this.credentials = credentials;
        this.engine = engine;
    }

    @Override
    public SSLEngineResult unwrap(ByteBuffer source, ByteBuffer[] targets, int offset, int length)
            throws SSLException {
        if (finished && isPeerRetired()) {
            return new SSLEngineResult(
                    SSLEngineResult.Status.CLOSED, HandshakeStatus.NOT_HANDSHAKING, 0, 0);
        }
        if (!finished
                && !engine.getUseClientMode()
                && finishes(engine.unwrap(ByteBuffer.allocate(0), targets, offset, length))) {
            return new SSLEngineResult(SSLEngineResult.Status.OK, HandshakeStatus.FINISHED, 0, 0);
        }
        SSLEngineResult result = engine.unwrap(source, targets, offset, length);
        var _ = finishes(result);
        return result;
    }

    @Override
    public SSLEngineResult wrap(ByteBuffer[] sources, int offset, int length, ByteBuffer target)
            throws SSLException {
        SSLEngineResult result = engine.wrap(sources, offset, length, target);
        var _ = finishes(result);
        return result;
    }

    private boolean isPeerRetired() throws SSLException {
        TlsSnapshot files = credentials.snapshot();
        if (!files.equals(verifiedWith)
                && files.isForeign((X509Certificate) getSession().getPeerCertificates()[0])) {
            return true;
        }
        verifiedWith = files;
        return false;
    }

    private boolean finishes(SSLEngineResult result) {
        boolean finishes = result.getHandshakeStatus() == HandshakeStatus.FINISHED;
        finished |= finishes;
        return finishes;
    }

    @Override
    public @Nullable Runnable getDelegatedTask() {
        return engine.getDelegatedTask();
    }

    @Override
    public void closeInbound() throws SSLException {
        engine.closeInbound();
    }

    @Override
    public boolean isInboundDone() {
        return engine.isInboundDone();
    }

    @Override
    public void closeOutbound() {
        engine.closeOutbound();
    }

    @Override
    public boolean isOutboundDone() {
        return engine.isOutboundDone();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return engine.getSupportedCipherSuites();
    }

    @Override
    public String[] getEnabledCipherSuites() {
        return engine.getEnabledCipherSuites();
    }

    @Override
    public void setEnabledCipherSuites(String[] suites) {
        engine.setEnabledCipherSuites(suites);
    }

    @Override
    public String[] getSupportedProtocols() {
        return engine.getSupportedProtocols();
    }

    @Override
    public String[] getEnabledProtocols() {
        return engine.getEnabledProtocols();
    }

    @Override
    public void setEnabledProtocols(String[] protocols) {
        engine.setEnabledProtocols(protocols);
    }

    @Override
    public SSLSession getSession() {
        return engine.getSession();
    }

    @Override
    public void beginHandshake() throws SSLException {
        engine.beginHandshake();
    }

    @Override
    public HandshakeStatus getHandshakeStatus() {
        return engine.getHandshakeStatus();
    }

    @Override
    public void setUseClientMode(boolean mode) {
        engine.setUseClientMode(mode);
    }

    @Override
    public boolean getUseClientMode() {
        return engine.getUseClientMode();
    }

    @Override
    public void setNeedClientAuth(boolean need) {
        engine.setNeedClientAuth(need);
    }

    @Override
    public boolean getNeedClientAuth() {
        return engine.getNeedClientAuth();
    }

    @Override
    public void setWantClientAuth(boolean want) {
        engine.setWantClientAuth(want);
    }

    @Override
    public boolean getWantClientAuth() {
        return engine.getWantClientAuth();
    }

    @Override
    public void setEnableSessionCreation(boolean enable) {
        engine.setEnableSessionCreation(enable);
    }

    @Override
    public boolean getEnableSessionCreation() {
        return engine.getEnableSessionCreation();
    }
}
