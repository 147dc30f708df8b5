package io.cyxcloud.s3.annotation;

import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.s3.object.PutObject;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.S3Call;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The headers that the annotation operations share. */
final class AnnotationHeaders {
    private static final String IF_MATCH = "x-amz-object-if-match";

    private AnnotationHeaders() {}

    /**
     * Checks the condition on the ETag of the annotated object.
     *
     * @throws S3Exception PreconditionFailed
     */
    static void checkCondition(S3Call call, ObjectRow row) {
        if (Parameters.deleteCondition(call.headers().first(IF_MATCH))
                        instanceof WriteCondition.IfEtag(String etag)
                && !etag.equals("*")
                && !etag.equals(row.version().etag())) {
            throw S3Error.PRECONDITION_FAILED.failure().with("Condition", IF_MATCH);
        }
    }

    static Map<String, String> version(@Nullable VersionName name) {
        return name == null ? Map.of() : Map.of("x-amz-object-version-id", name.text());
    }

    static Map<String, String> checksums(Annotation annotation) {
        Map<String, String> headers = PutObject.checksumHeaders(annotation.checksums());
        headers.put("x-amz-checksum-type", "FULL_OBJECT");
        return headers;
    }

    static String etag(Annotation annotation) {
        return "\"" + annotation.etag() + "\"";
    }
}
