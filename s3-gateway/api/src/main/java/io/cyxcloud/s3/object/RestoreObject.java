package io.cyxcloud.s3.object;

import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.s3.protocol.core.RestoreStatus;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.XmlChildren;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.VersionParameter;
import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Handles RestoreObject. Objects in the archive classes are permanently restored, so a valid
 * request changes nothing and gets 200, as S3 responds for a restored object.
 */
public final class RestoreObject implements OperationHandler {
    private static final int DOCUMENT_BYTES_MAX = 16 << 10;
    private static final Set<String> TIERS = Set.of("Standard", "Bulk", "Expedited");

    @Override
    public Reply handle(S3Call call) throws IOException {
        XmlElement request = XmlElement.parse(call.document(DOCUMENT_BYTES_MAX), "RestoreRequest");
        checkTier(request.childText("Tier"));
        XmlElement job = request.child("GlacierJobParameters");
        if (job != null) {
            checkTier(XmlChildren.required(job, "Tier").text());
        }
        VersionParameter.Found found =
                VersionParameter.find(
                        call, call.bucket(), call.key(), VersionParameter.of(call.query()));
        ObjectVersion version = found.row().version();
        call.authorizeFound(version);
        if (!RestoreStatus.isArchive(version.attributes().storageClass())) {
            throw S3Error.INVALID_OBJECT_STATE
                    .failure()
                    .with("StorageClass", version.attributes().storageClass());
        }
        long days = XmlChildren.number(request, "Days");
        if (days < 1 || days > Integer.MAX_VALUE) {
            throw Parameters.invalid(
                    "Days", Long.toString(days), "Days must be a positive integer");
        }
        return new Reply.Empty(200, found.header());
    }

    private static void checkTier(@Nullable String tier) {
        if (tier != null && !TIERS.contains(tier.strip())) {
            throw S3Error.MALFORMED_XML.failure();
        }
    }
}
