package io.cyxcloud.s3.post;

import io.cyxcloud.s3.auth.core.Authentication;
import io.cyxcloud.s3.body.RequestBody;
import io.cyxcloud.s3.post.core.PostFields;
import io.cyxcloud.s3.post.core.PostPolicy;
import io.cyxcloud.s3.post.core.PostPolicy.SizeRange;
import io.cyxcloud.s3.post.core.PostSignature;
import io.cyxcloud.s3.protocol.core.Addressing.Resource;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.UriCodec;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.InternalDispatch;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Handles POST Object, the browser form upload. The fields before the file carry the authorization
 * and metadata. The upload is then dispatched as a PutObject.
 */
public final class PostObject implements OperationHandler {
    /** S3's limit on the total size of the fields before the file. */
    private static final int FIELDS_BYTES_MAX = 20 * 1024;

    private static final String BUCKET = "bucket";

    private final PostSignature signatures;
    private final InternalDispatch put;

    public PostObject(PostSignature signatures, InternalDispatch put) {
        this.signatures = signatures;
        this.put = put;
    }

    @Override
    public Reply handle(S3Call call) throws IOException {
        if (!call.isAnonymous()) {
            throw S3Error.INVALID_ARGUMENT
                    .failure(
                            "Only one auth mechanism allowed; the policy of a form is signed, not the"
                                    + " request")
                    .with("ArgumentName", "Authorization");
        }
        String contentType = call.headers().first("content-type");
        if (contentType == null || !FormData.isForm(contentType)) {
            throw S3Error.PRECONDITION_FAILED
                    .failure("At least one of the pre-conditions you specified did not hold")
                    .with(
                            "Condition",
                            "Bucket POST must be of the enclosure-type multipart/form-data");
        }
        if (call.body().lengthBytes() == RequestBody.UNKNOWN_LENGTH) {
            throw S3Error.MISSING_CONTENT_LENGTH.failure();
        }
        FormData form = FormData.of(call.body(), contentType);
        PostFields fields = fields(form);
        String bucket = call.bucketName();
        String key = fields.required("key");
        Authentication signature =
                signatures.authenticate(
                        fields, call.backend().credentials(), call.backend().nowMs().getAsLong());
        SizeRange sizes = checkPolicy(call, fields, bucket);
        RequestHead head =
                new RequestHead(
                        "PUT",
                        "/" + bucket + "/" + UriCodec.encodePath(key),
                        Query.parse(null),
                        fields.headers(call.headers()));
        Reply written =
                put.dispatch(
                        head,
                        new Resource(bucket, key),
                        signature,
                        new FormFile(form, sizes, call.body()),
                        call.authorizer().peer(),
                        call.context());
        return buildResponse(call, fields, key, written);
    }

    /** Reads the fields that precede the file. */
    private static PostFields fields(FormData form) throws IOException {
        PostFields.Builder fields = new PostFields.Builder();
        int remainingBytes = FIELDS_BYTES_MAX;
        while (true) {
            FormData.Part part = form.next();
            if (part == null) {
                throw S3Error.INCORRECT_NUMBER_OF_FILES.failure();
            }
            if (part.name().equalsIgnoreCase("file")) {
                return fields.build(part.filename() == null ? "" : part.filename());
            }
            remainingBytes -= part.name().length();
            String value = remainingBytes < 0 ? null : form.text(remainingBytes);
            if (value == null) {
                throw S3Error.MAX_POST_PRE_DATA_LENGTH_EXCEEDED
                        .failure()
                        .with("MaxPostPreDataLengthBytes", Integer.toString(FIELDS_BYTES_MAX));
            }
            remainingBytes -= value.length();
            fields.add(part.name(), value);
        }
    }

    /** Checks the form against its policy and returns the allowed file size. */
    private static SizeRange checkPolicy(S3Call call, PostFields fields, String bucket) {
        String named = fields.first(BUCKET);
        if (named != null && !named.equals(bucket)) {
            throw S3Error.ACCESS_DENIED.failure(
                    "Invalid according to Policy: the form names another bucket");
        }
        String document = fields.first("policy");
        if (document == null) {
            return SizeRange.ANY;
        }
        PostPolicy policy = PostPolicy.parse(document);
        policy.check(fields, bucket, call.backend().nowMs().getAsLong());
        return policy.sizes();
    }

    private static Reply buildResponse(S3Call call, PostFields fields, String key, Reply written) {
        String bucket = call.bucketName();
        String etag = String.valueOf(written.headers().get("ETag"));
        Map<String, String> headers = new TreeMap<>(written.headers());
        String redirect = redirect(fields, bucket, key, etag);
        if (redirect != null) {
            headers.put("Location", redirect);
            return new Reply.Empty(303, headers);
        }
        String location = location(call, key);
        headers.put("Location", location);
        String status = fields.first("success_action_status");
        return switch (status == null ? "" : status) {
            case "200" -> new Reply.Empty(200, headers);
            case "201" ->
                    new Reply.Document(
                            201,
                            headers,
                            XmlWriter.plainDocument("PostResponse")
                                    .text("Location", location)
                                    .text("Bucket", bucket)
                                    .text("Key", key)
                                    .text("ETag", etag)
                                    .finish());
            default -> new Reply.Empty(204, headers);
        };
    }

    private static String location(S3Call call, String key) {
        String bucket = call.url();
        return (bucket.endsWith("/") ? bucket : bucket + "/") + UriCodec.encodePath(key);
    }

    /** Returns the success redirect URL, or null if the form specifies no valid one. */
    private static @Nullable String redirect(
            PostFields fields, String bucket, String key, String etag) {
        String target = fields.first("success_action_redirect");
        target = target == null ? fields.first("redirect") : target;
        if (target == null) {
            return null;
        }
        try {
            URI uri = new URI(target);
            if (uri.getHost() == null
                    || !("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))) {
                return null;
            }
            String resultQuery =
                    "bucket=%s&key=%s&etag=%s"
                            .formatted(
                                    UriCodec.encode(bucket),
                                    UriCodec.encode(key),
                                    UriCodec.encode(etag));
            String base = uri.getRawFragment() == null ? target : target.split("#", 2)[0];
            return base + (uri.getRawQuery() == null ? "?" : "&") + resultQuery;
        } catch (URISyntaxException e) {
            return null;
        }
    }
}
