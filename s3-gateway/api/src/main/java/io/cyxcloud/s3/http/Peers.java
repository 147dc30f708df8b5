package io.cyxcloud.s3.http;

import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.proxy.TrustedProxies;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import javax.net.ssl.SSLSession;

/** Identifies the client of an HTTP request. */
public final class Peers {
    private Peers() {}

    /** Returns the peer of the connection, or the client that a trusted proxy reports. */
    public static Peer of(HttpServerRequest request, TrustedProxies proxies) {
        return proxies.client(
                new Peer(address(request), request.isSSL(), tlsVersion(request)),
                request.headers()::getAll);
    }

    private static String address(HttpServerRequest request) {
        SocketAddress remote = request.remoteAddress();
        String address = remote == null ? null : remote.hostAddress();
        // strip the IPv6 zone, as in fe80::1%eth0
        int zone = address == null ? -1 : address.indexOf('%');
        return address == null ? "" : zone < 0 ? address : address.substring(0, zone);
    }

    private static String tlsVersion(HttpServerRequest request) {
        SSLSession session = request.isSSL() ? request.sslSession() : null;
        return session == null ? "" : session.getProtocol().replace("TLSv", "");
    }
}
