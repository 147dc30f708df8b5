package io.cyxcloud.s3.object;

import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.Encryption.KmsEncryption;
import io.cyxcloud.events.object.ObjectCommand.UpdateEncryption;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.KeyChoice;
import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.s3.encryption.BodyEncryption;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.ReadThrough;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.VersionParameter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Handles UpdateObjectEncryption. It rewraps the data keys of a version and its annotations, and
 * moves no data.
 */
public final class UpdateObjectEncryption implements OperationHandler {
    private static final int DOCUMENT_BYTES_MAX = 16 << 10;
    private static final Pattern ARN = Pattern.compile("arn:[^:]+:kms:[^:]*:[^:]*:key/(.+)");

    @Override
    public Reply handle(S3Call call) throws IOException {
        ObjectNames.checkKey(call.key());
        XmlElement kms =
                XmlElement.parse(call.document(DOCUMENT_BYTES_MAX), "ObjectEncryption")
                        .child("SSE-KMS");
        String arn = kms == null ? null : kms.childText("KMSKeyArn");
        if (kms == null || arn == null || arn.isBlank()) {
            throw S3Error.INVALID_REQUEST.failure(
                    "The new encryption must be SSE-KMS with a KMSKeyArn.");
        }
        String bucketKey = kms.childText("BucketKeyEnabled");
        boolean hasBucketKey = bucketKey != null && Boolean.parseBoolean(bucketKey.strip());
        ReadThrough.pull(call);
        var _ = VersionUpdate.run(call, row -> command(call, row, arn.strip(), hasBucketKey));
        return Reply.empty(200);
    }

    private static UpdateEncryption command(
            S3Call call, ObjectRow row, String arn, boolean bucketKey) {
        Encryption old = row.version().attributes().encryption();
        BodyEncryption from = BodyEncryption.ofManaged(call, old);
        var to =
                new KmsEncryption(
                        keyName(call, arn),
                        old instanceof KmsEncryption named ? named.context() : "",
                        bucketKey);
        Backend backend = call.backend();
        BodyEncryption target = BodyEncryption.ofManaged(call, to);
        List<WrappedKey> keys =
                new ArrayList<>(from.rewrap(row.version().body().dataKeys(), target));
        for (AnnotationRow one :
                backend.metadata()
                        .annotations(call.bucket(), call.key(), row, null)
                        .orElse(List.of())) {
            keys.addAll(
                    BodyEncryption.ofManaged(call, one.encryption())
                            .rewrap(one.annotation().body().dataKeys(), target));
        }
        return new UpdateEncryption(
                backend.commandId(),
                call.bucket(),
                call.key(),
                VersionParameter.of(call.query()),
                row.id(),
                to,
                keys,
                backend.nowMs().getAsLong());
    }

    /** SDKs send only ARNs here, so the id in an ARN also selects a key with a plain name. */
    private static String keyName(S3Call call, String arn) {
        try {
            var _ = call.backend().withKey(KeyChoice.named(arn, ""));
            return arn;
        } catch (IngestException e) {
            Matcher parts = ARN.matcher(arn);
            if (e.kind() != IngestException.Kind.NO_SUCH_KEY || !parts.matches()) {
                throw e;
            }
            return parts.group(1);
        }
    }
}
