package io.cyxcloud.s3.multipart;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.placement.api.query.PartPage;
import io.cyxcloud.s3.lifecycle.core.LifecycleFormatter;
import io.cyxcloud.s3.multipart.core.UploadChecksums;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.Owner;
import io.cyxcloud.s3.protocol.core.UriCodec;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.VersionParameter;

/** Handles ListParts. */
public final class ListParts implements OperationHandler {
    private static final int PARTS_MAX = 1000;

    @Override
    public Reply handle(S3Call call) {
        UploadId upload = Parameters.uploadId(call.query());
        int max = Parameters.count(call.query(), "max-parts", PARTS_MAX);
        String marker = call.query().first("part-number-marker");
        int after =
                marker == null || marker.isEmpty()
                        ? 0
                        : Parameters.count(
                                call.query(), "part-number-marker", UploadPart.NUMBER_MAX);
        boolean urlEncoded = Parameters.urlEncoded(call.query());
        PartPage page = Parts.page(call, call.bucket(), upload, after, max);
        Acl acl = page.upload().template().attributes().acl();
        call.authorizeFound(page.upload().template());
        Owner owner = call.owners().apply(acl == null ? null : acl.owner());
        int last = page.parts().isEmpty() ? after : page.parts().getLast().number();
        XmlWriter xml =
                XmlWriter.document("ListPartsResult")
                        .text("Bucket", call.bucketName())
                        .text("Key", urlEncoded ? UriCodec.encodePath(call.key()) : call.key())
                        .text("UploadId", upload.toString())
                        .text("StorageClass", page.upload().template().attributes().storageClass())
                        .text("PartNumberMarker", after)
                        .text("NextPartNumberMarker", last)
                        .text("MaxParts", max)
                        .text("IsTruncated", page.truncated() && max > 0);
        Parts.writePeople(call, xml, page.upload().template().initiator(), owner);
        Parts.writeChecksum(xml, page.upload().template().checksum());
        for (UploadPart part : page.parts()) {
            xml.open("Part")
                    .text("PartNumber", part.number())
                    .text("LastModified", IsoTime.formatSeconds(part.modifiedMs()))
                    .text("ETag", "\"" + part.etag() + "\"")
                    .text("Size", part.sizeBytes());
            UploadChecksums.reported(part.checksums())
                    .forEach((name, value) -> xml.text("Checksum" + name, value));
            xml.close();
        }
        return Reply.xml(xml.finish())
                .with(LifecycleFormatter.abortHeaders(page.expiry()))
                .with(VersionParameter.header(page.upload().name()));
    }
}
