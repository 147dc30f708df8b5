package io.cyxcloud.s3.operations.core;

import io.cyxcloud.s3.protocol.core.Addressing.Resource;
import io.cyxcloud.s3.protocol.core.Operation;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The operations of the S3 Control API, which is served on the S3 endpoint. Only those on the tags
 * of a bucket are implemented. Thread-safe.
 *
 * <p>Clients put the account id before the endpoint's host name, where it looks like a bucket. A
 * request is therefore recognized by its path and by a header that no S3 operation has.
 */
public final class ControlApi {
    public static final String NAMESPACE = "http://awss3control.amazonaws.com/doc/2018-08-20/";

    private static final String ACCOUNT = "x-amz-account-id";
    private static final String ROOT = "/v20180820/";
    private static final Pattern BUCKET_TAGS =
            Pattern.compile(ROOT + "tags/arn:aws[a-z-]*:s3:::([^/]+)");

    private static final Members COMMON =
            Members.NONE.ignored(ACCOUNT, "The ARN identifies the bucket.");

    private static final List<ApiOperation> OPERATIONS =
            List.of(
                    ApiOperation.implemented(
                            "ListTagsForResource", "GET /b", Operation.RESOURCE_TAGS, COMMON),
                    ApiOperation.implemented(
                            "TagResource",
                            "POST /b",
                            Operation.RESOURCE_TAGS,
                            COMMON.and(CommonMembers.CHECKED_BODY)
                                    .document(
                                            "TagResourceRequest(Tags("
                                                    + CommonMembers.TAGS
                                                    + "))")),
                    ApiOperation.implemented(
                            "UntagResource",
                            "DELETE /b",
                            Operation.RESOURCE_TAGS,
                            COMMON.implemented("?tagKeys*")));

    private ControlApi() {}

    /** Returns whether a request is for S3 Control. */
    public static boolean isAddressed(RequestHead head) {
        return head.rawPath().startsWith(ROOT) && head.headers().has(ACCOUNT);
    }

    /**
     * Returns the bucket that an S3 Control request names.
     *
     * @throws S3Exception NotImplemented for any other operation or kind of resource
     */
    public static Resource resource(RequestHead head) {
        Matcher path = BUCKET_TAGS.matcher(head.path());
        if (!path.matches()) {
            throw notImplemented();
        }
        return new Resource(path.group(1), null);
    }

    /**
     * Finds the operation of an S3 Control request, like {@link S3Api#resolve}.
     *
     * @throws S3Exception NotImplemented, InvalidArgument
     */
    public static ApiRequest resolve(RequestHead head) {
        ApiOperation api =
                OPERATIONS.stream()
                        .filter(candidate -> candidate.route().method().equals(head.method()))
                        .findFirst()
                        .orElseThrow(ControlApi::notImplemented);
        return ApiRequest.bind(api, Operation.RESOURCE_TAGS, head);
    }

    /** Returns the body of an error response, which S3 Control wraps in one more element. */
    public static String errorDocument(S3Exception failure, String requestId) {
        String code =
                failure.error() == S3Error.NO_SUCH_BUCKET
                        ? "NoSuchResource"
                        : failure.error().code();
        return XmlWriter.plainDocument("ErrorResponse")
                .open("Error")
                .text("Code", code)
                .text("Message", failure.text())
                .close()
                .text("RequestId", requestId)
                .finish();
    }

    private static S3Exception notImplemented() {
        return S3Error.NOT_IMPLEMENTED.failure(
                "Of S3 Control, only ListTagsForResource, TagResource and UntagResource on a bucket are implemented.");
    }
}
