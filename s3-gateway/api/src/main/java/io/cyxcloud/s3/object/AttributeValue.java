package io.cyxcloud.s3.object;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.s3.protocol.core.Operation;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.AsOf;
import io.cyxcloud.s3.request.RequiredPermissions;
import io.cyxcloud.s3.request.S3Call;
import java.util.Base64;
import java.util.stream.Stream;

/**
 * An extension of GetObjectAttributes that returns a version's {@link ObjectAttributes} whole, as
 * Avro in Base64. A reader that does not know the schema fails, and so cannot drop a newer
 * attribute. Thread-safe.
 */
public final class AttributeValue {
    /** The name in the request's header, and of the response's element. */
    public static final String NAME = "CyxAttributes";

    private static final AvroCodec<ObjectAttributes> CODEC =
            AvroCodec.strict(ObjectAttributes.class);

    private AttributeValue() {}

    /** Throws AccessDenied unless the caller may read each of the attributes by itself. */
    static String encode(S3Call call, ObjectVersion version) {
        if (AsOf.isRequested(call.head())) {
            throw S3Error.INVALID_REQUEST.failure(NAME + " cannot be read as of a past time.");
        }
        ObjectAttributes attributes = version.attributes();
        call.authorizeFound(
                Stream.of(
                                Operation.OBJECT_TAGGING,
                                Operation.OBJECT_RETENTION,
                                Operation.OBJECT_LEGAL_HOLD,
                                Operation.GET_OBJECT_ACL)
                        .flatMap(read ->
                                RequiredPermissions.of(read, call.head(), call.key()).stream())
                        .toList(),
                attributes.acl(),
                attributes.tags());
        return Base64.getEncoder()
                .encodeToString(
                        CODEC.encodeOldest(
                                attributes.withAcl(ObjectAcls.effectiveAcl(version, call.acls()))));
    }

    /** Throws IllegalArgumentException or UnreadableRecordException for an invalid text. */
    public static ObjectAttributes decode(String text) {
        return CODEC.decodeExactly(Base64.getDecoder().decode(text));
    }
}
