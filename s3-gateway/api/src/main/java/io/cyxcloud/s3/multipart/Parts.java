package io.cyxcloud.s3.multipart;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectTemplate;
import io.cyxcloud.events.object.UploadChecksum;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.PartPage;
import io.cyxcloud.placement.api.row.UploadRow;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.Owner;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.S3ErrorMapper;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Helpers that the multipart upload operations share. */
final class Parts {
    private static final int PAGE_PARTS_MAX = 1000;

    private Parts() {}

    /** Returns an upload's parts by number, or null if the upload is not in progress. */
    static @Nullable Map<Integer, UploadPart> all(S3Call call, BucketId bucket, UploadId upload) {
        Map<Integer, UploadPart> parts = new TreeMap<>();
        int after = 0;
        while (true) {
            PartPage page =
                    call.backend()
                            .metadata()
                            .parts(bucket, call.key(), upload, after, PAGE_PARTS_MAX)
                            .orElse(null);
            if (page == null) {
                return null;
            }
            page.parts().forEach(part -> parts.put(part.number(), part));
            if (!page.truncated()) {
                return parts;
            }
            after = page.parts().getLast().number();
        }
    }

    /** Returns an in-progress upload and a page of its parts, or throws NoSuchUpload. */
    static PartPage page(
            S3Call call, BucketId bucket, UploadId upload, int afterPart, int partsMax) {
        return call.backend()
                .metadata()
                .parts(bucket, call.key(), upload, afterPart, partsMax)
                .orElseThrow(() -> noSuchUpload(upload));
    }

    /** Looks up the version that a completed upload created, whether or not it is current. */
    static FoundVersion completed(S3Call call, BucketId bucket, UploadId upload) {
        return call.backend()
                .metadata()
                .find(bucket, call.key(), ExactVersion.ofUpload(upload.version()));
    }

    static S3Exception noSuchUpload(UploadId upload) {
        return S3Error.NO_SUCH_UPLOAD.failure().with("UploadId", upload.toString());
    }

    /** Returns an in-progress upload without its parts. */
    static UploadRow row(S3Call call, BucketId bucket, UploadId upload) {
        return page(call, bucket, upload, 0, 0).upload();
    }

    /** Returns the checksum algorithm that all parts need for the object's checksum. */
    static ChecksumAlgorithm algorithm(ObjectTemplate template) {
        return ChecksumAlgorithm.parse(template.effectiveChecksum().algorithm());
    }

    /** Writes an upload's initiator and owner. An anonymous initiator is shown as the owner. */
    static void writePeople(S3Call call, XmlWriter xml, @Nullable String initiatorId, Owner owner) {
        Owner initiator =
                initiatorId == null ? owner : call.backend().credentials().owner(initiatorId);
        xml.person("Initiator", initiator.id(), initiator.displayName())
                .person("Owner", owner.id(), owner.displayName());
    }

    /** Writes the checksum that an upload was created with, if any. */
    static void writeChecksum(XmlWriter xml, @Nullable UploadChecksum checksum) {
        if (checksum != null) {
            xml.text("ChecksumAlgorithm", checksum.algorithm())
                    .text("ChecksumType", checksum.type().name());
        }
    }

    static void commit(
            S3Call call, BucketId bucket, UploadId upload, UploadPart part, boolean copied) {
        S3ErrorMapper.accepted(execute(call, bucket, upload, part, copied));
    }

    /** Like {@link #commit}, but returns a rejection instead of throwing it. */
    static ObjectReply execute(
            S3Call call, BucketId bucket, UploadId upload, UploadPart part, boolean copied) {
        return call.execute(
                new ObjectCommand.CommitPart(
                        call.backend().commandId(), bucket, call.key(), upload, part, copied));
    }
}
