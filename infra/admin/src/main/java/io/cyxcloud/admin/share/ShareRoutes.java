package io.cyxcloud.admin.share;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.admin.bucket.BucketRoutes;
import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.sections.ConsoleSection;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.RequestSigner;
import io.cyxcloud.s3.identity.SessionTokens;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.UriCodec;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Presigns URLs with the caller's key. The gateway authorizes each use of a link. */
public final class ShareRoutes {
    private static final long SECONDS_MAX = Duration.ofDays(7).toSeconds();

    private ShareRoutes() {}

    public static List<Route<?, ?>> of(AdminCluster cluster) {
        return List.of(
                new Route<>(
                        ShareApi.CREATE,
                        request -> BucketRoutes.objectArn(request.bucket(), request.key()),
                        (caller, request) -> create(cluster, caller, request)));
    }

    private static ShareApi.ShareLink create(
            AdminCluster cluster, Caller caller, ShareApi.ShareRequest request)
            throws IOException, InterruptedException {
        if (caller.origin() == Caller.Origin.CERTIFICATE) {
            throw AdminException.invalid(
                    "a share link is signed with an access key; call the API with one");
        }
        if (request.seconds() < 1 || request.seconds() > SECONDS_MAX) {
            throw AdminException.invalid(
                    "seconds must be between 1 and " + SECONDS_MAX + " (a week)");
        }
        if (!request.bucket().matches("[A-Za-z0-9][\\w.-]*") || request.key().isEmpty()) {
            throw AdminException.invalid("a share link needs a bucket name and an object key");
        }
        CyxConfig config = cluster.config();
        Credential key = caller.credential();
        long signedSeconds = caller.nowMs() / 1_000;
        long seconds =
                Math.min(request.seconds(), cluster.users().expiresMs(key) / 1_000 - signedSeconds);
        String token =
                key.session() == null
                        ? null
                        : caller.head().headers().first("x-amz-security-token");
        if (token != null) {
            SessionTokens tokens =
                    new SessionTokens(new SecretCipher(cluster.context().keys(config)));
            seconds =
                    Math.min(
                            seconds,
                            tokens.decrypt(key.accessKey(), token).expiresMs() / 1_000
                                    - signedSeconds);
        }
        URI endpoint = endpoint(cluster, caller);
        String path = path(request.bucket(), request.key());
        String version =
                request.versionId() == null
                        ? ""
                        : "?versionId=" + UriCodec.encode(request.versionId());
        String query =
                new RequestSigner(
                                key.accessKey(),
                                key.secretKey(),
                                token,
                                config.gateway().region(),
                                "s3")
                        .presign(
                                RequestHead.of(
                                        "GET",
                                        path + version,
                                        Headers.of(Map.of("host", endpoint.getAuthority()))),
                                seconds,
                                caller.nowMs());
        return new ShareApi.ShareLink(
                endpoint + path + "?" + query, (signedSeconds + seconds) * 1_000);
    }

    /**
     * Avoids a loopback address, unless it is forwarded, or {@code console.publicEndpoint} asks for
     * it.
     */
    private static URI endpoint(AdminCluster cluster, Caller caller) {
        URI seen =
                ConsoleSection.publicEndpoint(
                        cluster.config(), caller.head().headers().first("host"));
        if (!ConsoleSection.isLoopback(seen.getHost())
                || !ConsoleSection.isLoopback(caller.peer().address())) {
            return seen;
        }
        return cluster.server()
                .flatMap(RunDirectory::serverInfo)
                .map(server -> URI.create(server.publicEndpoint()))
                .filter(url -> !ConsoleSection.isLoopback(url.getHost()))
                .orElse(seen);
    }

    /** Clients remove dot segments and repeated slashes, unless the slashes are encoded. */
    private static String path(String bucket, String key) {
        String path = UriCodec.encodePath(bucket + "/" + key);
        return "/" + (path.matches(".*(//.*|/\\.\\.?(/.*)?)") ? path.replace("/", "%2F") : path);
    }
}
