package io.cyxcloud.admin.minio;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.MinioEndpoint;
import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.s3.auth.core.AccessKeyLimiter;
import io.cyxcloud.s3.auth.core.Authentication;
import io.cyxcloud.s3.auth.core.Credentials;
import io.cyxcloud.s3.auth.core.PayloadMode;
import io.cyxcloud.s3.auth.core.SigV4;
import io.cyxcloud.s3.body.RequestBody;
import io.cyxcloud.s3.body.Upload;
import io.cyxcloud.s3.identity.IdentityFollower;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.MinioApi;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.RequestContext;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Serves MinIO's admin protocol on the S3 port. Every change is a call of the admin API by the
 * request's signer, so it is authorized and audited there. A request can need several calls. If it
 * fails between them, repeating it completes it. Blocking and thread-safe.
 */
public final class MinioAdmin implements MinioApi {

    private static final int BODY_BYTES_MAX = 64 << 10;

    /** Bounds the listings in memory, and the queue for a key derivation. */
    private static final int REQUESTS_MAX = 4;

    private static final int QUEUE_SECONDS_MAX = 10;

    /**
     * Words in the paths of other calls, and what replaces those calls. The first match applies.
     */
    private static final String ALTERNATIVES =
            """
            metrics = /metrics on the monitoring port (metrics.port; 9600 for a server), or 'cyxcloud status'
            kms = 'cyxcloud keys'
            idp = the settings console.oidcIssuer and gateway.tokenIssuers
            replication|remote-target|bandwidth = 'cyxcloud replication'
            tier = 'cyxcloud classes' and lifecycle transitions
            job = 'cyxcloud job', 'cyxcloud migrate' or 'cyxcloud mirror'
            import = 'cyxcloud migrate'
            export = 'cyxcloud log export'
            config = 'cyxcloud config'
            rebalance = 'cyxcloud rebalance'
            pools|health/ = 'cyxcloud machine'
            trace = 'cyxcloud trace'
            log = 'cyxcloud events' and the server's log
            token|account = 'cyxcloud user key'
            service|update = your service manager to stop, restart or upgrade 'cyxcloud server'
            inspect = 'cyxcloud object'
            . = 'cyxcloud status' or 'cyxcloud doctor'
            """;

    private interface Handler {
        Reply handle(MinioCall call) throws IOException, InterruptedException;
    }

    private final AdminCluster cluster;
    private final IdentityFollower identities;
    private final SigV4 signatures;
    private final Semaphore running = new Semaphore(REQUESTS_MAX, true);

    /** Creates the service, which connects on first use. It does not own its arguments. */
    public MinioAdmin(AdminCluster cluster, IdentityFollower identities, Regions regions) {
        this.cluster = cluster;
        this.identities = identities;
        this.signatures = new SigV4(regions);
    }

    @Override
    public Reply handle(
            RequestHead head,
            RequestBody body,
            Peer peer,
            RequestContext context,
            AccessKeyLimiter limits)
            throws IOException {
        try {
            MinioEndpoint endpoint = MinioEndpoint.of(head).orElseThrow(() -> notImplemented(head));
            var unchecked = new Authentication.Anonymous(new PayloadMode.Unsigned());
            byte[] content =
                    body.lengthBytes() > 0 || body.isSelfDelimiting()
                            ? Upload.of(body, head.headers(), unchecked).readAll(BODY_BYTES_MAX)
                            : new byte[0];
            Caller caller = authenticate(head, content, peer, context.requestId());
            context.set(caller.credential());
            context.setOperation("minio", endpoint.operation());
            context.begin(limits);
            return run(handler(endpoint), new MinioCall(caller, cluster, identities, content));
        } catch (RuntimeException e) {
            return MinioException.of(e).reply(head.path(), context.requestId());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the admin request was interrupted");
        }
    }

    private Caller authenticate(RequestHead head, byte[] body, Peer peer, String requestId) {
        long nowMs = System.currentTimeMillis();
        Credentials keys = identities.credentials();
        String token = head.headers().first("x-amz-security-token");
        return new Caller(
                signatures.verifyWithBody(Set.of("s3"), head, body, keys, nowMs),
                Caller.Origin.ACCESS_KEY,
                peer,
                head,
                requestId,
                nowMs,
                key -> keys.require(key.accessKey(), token, System.currentTimeMillis()));
    }

    private Reply run(Handler handler, MinioCall call) throws IOException, InterruptedException {
        if (!running.tryAcquire(QUEUE_SECONDS_MAX, TimeUnit.SECONDS)) {
            throw S3Error.SLOW_DOWN.failure();
        }
        try {
            Reply reply = handler.handle(call);
            call.commit();
            // A repeated request changes nothing, but the first one may not be in effect yet.
            RequestHead head = call.caller.head();
            if (!head.method().equals("GET") && !head.path().endsWith("quota")) {
                awaitEffect(identities::awaitCurrent);
            }
            return reply;
        } finally {
            running.release();
        }
    }

    /** Scripts use a key in their next line. */
    static void awaitEffect(BackgroundThread.Task wait) throws InterruptedException {
        try {
            wait.run();
        } catch (RuntimeException e) {
            // After a 503, mc would repeat a removal, and report only that the user does not exist.
            throw new MinioException(
                    409,
                    "ChangeNotInEffect",
                    "The change is stored, but may not be in effect yet (%s). See 'cyxcloud status'."
                            .formatted(e.getMessage()));
        }
    }

    private static Handler handler(MinioEndpoint endpoint) {
        return switch (endpoint) {
            case ADD_USER -> MinioUsers::add;
            case REMOVE_USER -> MinioUsers::remove;
            case LIST_USERS -> MinioUsers::list;
            case USER_INFO -> MinioUsers::info;
            case SET_USER_STATUS -> MinioUsers::setStatus;
            case UPDATE_GROUP_MEMBERS -> MinioGroups::update;
            case GROUPS -> MinioGroups::list;
            case GROUP -> MinioGroups::info;
            case SET_GROUP_STATUS -> MinioGroups::setStatus;
            case ADD_CANNED_POLICY -> MinioPolicies::put;
            case REMOVE_CANNED_POLICY -> MinioPolicies::remove;
            case LIST_CANNED_POLICIES -> MinioPolicies::list;
            case INFO_CANNED_POLICY -> MinioPolicies::info;
            case SET_USER_OR_GROUP_POLICY -> MinioAttachments::set;
            case ATTACH -> call -> MinioAttachments.update(call, true);
            case DETACH -> call -> MinioAttachments.update(call, false);
            case POLICY_ENTITIES -> MinioAttachments::entities;
            case ADD_SERVICE_ACCOUNT -> ServiceAccounts::add;
            case UPDATE_SERVICE_ACCOUNT -> ServiceAccounts::update;
            case DELETE_SERVICE_ACCOUNT -> ServiceAccounts::remove;
            case INFO_SERVICE_ACCOUNT, INFO_ACCESS_KEY -> ServiceAccounts::info;
            case LIST_SERVICE_ACCOUNTS -> ServiceAccounts::list;
            case LIST_ACCESS_KEYS_BULK -> ServiceAccounts::listByUser;
            case SET_BUCKET_QUOTA -> MinioUsage::setQuota;
            case GET_BUCKET_QUOTA -> MinioUsage::quota;
            case ACCOUNTINFO -> MinioUsage::account;
            case DATAUSAGEINFO -> MinioUsage::data;
            case INFO -> MinioUsage::servers;
            case TIER, TIER_STATS -> MinioUsage::tiers;
        };
    }

    private static MinioException notImplemented(RequestHead head) {
        String alternative =
                ALTERNATIVES
                        .lines()
                        .map(line -> line.split(" = ", 2))
                        .filter(row -> Pattern.compile(row[0]).matcher(head.path()).find())
                        .findFirst()
                        .orElseThrow()[1];
        return new MinioException(
                501,
                "NotImplemented",
                "CyxCloud does not implement %s %s. Use %s."
                        .formatted(head.method(), head.path(), alternative));
    }
}
