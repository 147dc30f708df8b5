package io.cyxcloud.console.http;

import io.cyxcloud.console.core.ProxiedRequest;
import io.cyxcloud.console.http.Authenticator.SignedIn;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.RequestSigner;
import io.cyxcloud.s3.protocol.core.HeaderText;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.proxy.ReportedClients;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Sends S3 requests as a signed-in user, on behalf of that user's browser. Thread-safe. */
final class GatewayClient {
    private static final int CONNECT_MS_MAX = 10_000;

    private final GatewayAccess gateway;
    private final HttpClient http;

    GatewayClient(Vertx vertx, GatewayAccess gateway, int connectionsMax) {
        this.gateway = gateway;
        HttpClientOptions options =
                RawS3Client.gatewayOptions(gateway.url(), gateway.certificate());
        this.http =
                vertx.createHttpClient(options, new PoolOptions().setHttp1MaxSize(connectionsMax));
    }

    /**
     * Returns a signed request that is ready to be sent.
     *
     * @param headers by lower-case name, with one char per octet
     */
    Future<HttpClientRequest> open(
            SignedIn user, ProxiedRequest request, Map<String, String> headers) {
        Map<String, String> sent = new TreeMap<>(headers);
        sent.put("host", gateway.url().getAuthority());
        Map<String, String> texts = new TreeMap<>(sent);
        texts.replaceAll((_, octets) -> HeaderText.decode(octets));
        Credential key = user.caller().credential();
        Map<String, String> signature =
                new RequestSigner(
                                key.accessKey(),
                                key.secretKey(),
                                user.sessionToken(),
                                gateway.region(),
                                "s3")
                        .sign(
                                RequestHead.of(
                                        request.method(), request.target(), Headers.of(texts)),
                                "UNSIGNED-PAYLOAD",
                                System.currentTimeMillis());
        sent.putAll(signature);
        sent.put(
                ReportedClients.HEADER,
                gateway.clients()
                        .sign(
                                user.caller().peer(),
                                Objects.requireNonNull(signature.get("authorization"))));
        RequestOptions options =
                new RequestOptions()
                        .setMethod(HttpMethod.valueOf(request.method()))
                        .setURI(request.target())
                        .setConnectTimeout(CONNECT_MS_MAX);
        sent.forEach(options::putHeader);
        return http.request(options);
    }
}
