package io.cyxcloud.s3.versioning;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.S3ErrorMapper;
import java.io.IOException;

/** Handles GetBucketVersioning and PutBucketVersioning. */
public final class BucketVersioningHandler implements OperationHandler {
    private static final int DOCUMENT_BYTES_MAX = 64 << 10;

    @Override
    public Reply handle(S3Call call) throws IOException {
        return call.head().method().equals("PUT") ? put(call) : get(call);
    }

    private static Reply get(S3Call call) {
        XmlWriter xml = XmlWriter.document("VersioningConfiguration");
        switch (rules(call).versioning()) {
            case UNVERSIONED -> {}
            case ENABLED -> xml.text("Status", "Enabled");
            case SUSPENDED -> xml.text("Status", "Suspended");
        }
        return Reply.xml(xml.finish());
    }

    private static Reply put(S3Call call) throws IOException {
        BucketRow row = call.bucketRow();
        XmlElement configuration =
                XmlElement.parse(call.document(DOCUMENT_BYTES_MAX), "VersioningConfiguration");
        if ("Enabled".equals(configuration.childText("MfaDelete"))) {
            throw S3Error.NOT_IMPLEMENTED.failure("MFA delete is not implemented");
        }
        String status = configuration.childText("Status");
        Backend backend = call.backend();
        var _ =
                S3ErrorMapper.done(
                        backend.metadata()
                                .execute(
                                        new BucketCommand.SetBucketVersioning(
                                                backend.commandId(),
                                                row.name(),
                                                versioning(status == null ? "" : status),
                                                backend.nowMs().getAsLong(),
                                                row.bucket(),
                                                call.origin())));
        return Reply.empty(200);
    }

    private static BucketVersioning versioning(String status) {
        return switch (status) {
            case "Enabled" -> BucketVersioning.ENABLED;
            case "Suspended" -> BucketVersioning.SUSPENDED;
            default -> throw S3Error.ILLEGAL_VERSIONING_CONFIGURATION.failure();
        };
    }

    /** Returns the rules in effect for the request's bucket. */
    public static BucketRules rules(S3Call call) {
        String name = call.bucketRow().name();
        return call.backend()
                .metadata()
                .rules(name)
                .orElseThrow(() -> S3Error.NO_SUCH_BUCKET.failure().with("BucketName", name));
    }
}
