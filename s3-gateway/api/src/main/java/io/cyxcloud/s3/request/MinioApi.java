package io.cyxcloud.s3.request;

import io.cyxcloud.s3.auth.core.AccessKeyLimiter;
import io.cyxcloud.s3.body.RequestBody;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.RequestHead;
import java.io.IOException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Serves the paths of MinIO's own APIs, which look like objects of a bucket. Thread-safe. */
public interface MinioApi {
    Pattern PATHS =
            Pattern.compile(
                    "(?s)/minio/((admin|kms|metrics|storage|peer|lock|bootstrap|grid|grid/lock)/v\\d+|(v2|prometheus)/metrics|webrpc)(/.*)?");

    /** Returns whether a request is for one of these APIs. Plain health checks never get here. */
    static boolean isAddressed(RequestHead head, @Nullable String bucket) {
        return "minio".equals(bucket)
                && (PATHS.matcher(head.path()).matches()
                        || (head.path().startsWith("/minio/health/")
                                && head.query().has("maintenance")));
    }

    /**
     * Authenticates and handles a request, and returns its response or error response. Blocks.
     *
     * @param limits to be applied through the context, once the sender is known
     */
    Reply handle(
            RequestHead head,
            RequestBody body,
            Peer peer,
            RequestContext context,
            AccessKeyLimiter limits)
            throws IOException;
}
