package io.cyxcloud.s3.multipart;

import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedUpload;
import io.cyxcloud.placement.api.query.UploadPage;
import io.cyxcloud.placement.api.query.UploadsQuery;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.Owner;
import io.cyxcloud.s3.protocol.core.UriCodec;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Handles ListMultipartUploads. */
public final class ListMultipartUploads implements OperationHandler {
    @Override
    public Reply handle(S3Call call) {
        String prefix = Parameters.text(call.query(), "prefix");
        String delimiter = Parameters.text(call.query(), "delimiter");
        String keyMarker = Parameters.text(call.query(), "key-marker");
        String idMarker = Parameters.text(call.query(), "upload-id-marker");
        int max = Parameters.count(call.query(), "max-uploads", ListQuery.KEYS_MAX);
        boolean urlEncoded = Parameters.urlEncoded(call.query());
        BucketId bucket = call.bucket();
        ListQuery grouping = new ListQuery(bucket, prefix, delimiter, "", 0);
        UploadPage page =
                max == 0
                        ? new UploadPage(List.of(), List.of(), false, "", null)
                        : call.backend()
                                .metadata()
                                .uploads(
                                        new UploadsQuery(
                                                bucket,
                                                prefix,
                                                delimiter,
                                                grouping.startAfterMarker(keyMarker),
                                                grouping.commonPrefix(keyMarker) == null
                                                        ? marker(keyMarker, idMarker)
                                                        : null,
                                                max));
        XmlWriter xml =
                XmlWriter.document("ListMultipartUploadsResult")
                        .text("Bucket", call.bucketName())
                        .text("KeyMarker", encoded(keyMarker, urlEncoded))
                        .text("UploadIdMarker", idMarker)
                        .text("Prefix", encoded(prefix, urlEncoded));
        if (!delimiter.isEmpty()) {
            xml.text("Delimiter", encoded(delimiter, urlEncoded));
        }
        if (urlEncoded) {
            xml.text("EncodingType", "url");
        }
        xml.text("MaxUploads", max).text("IsTruncated", page.truncated());
        writeNextMarkers(xml, page, urlEncoded);
        write(call, xml, page, urlEncoded);
        return Reply.xml(xml.finish());
    }

    /** As in S3, the last page has them too: its last upload, or empty elements. */
    private static void writeNextMarkers(XmlWriter xml, UploadPage page, boolean urlEncoded) {
        String key = page.truncated() ? page.nextKeyMarker() : "";
        UploadId id = page.truncated() ? page.nextUploadIdMarker() : null;
        if (!page.truncated() && !page.entries().isEmpty()) {
            key = page.entries().getLast().key();
            id = page.entries().getLast().upload();
        }
        xml.text("NextKeyMarker", encoded(key, urlEncoded))
                .text("NextUploadIdMarker", id == null ? "" : id.toString());
    }

    private static void write(S3Call call, XmlWriter xml, UploadPage page, boolean urlEncoded) {
        Function<@Nullable String, Owner> owners = call.owners();
        for (ListedUpload entry : page.entries()) {
            xml.open("Upload")
                    .text("Key", encoded(entry.key(), urlEncoded))
                    .text("UploadId", entry.upload().toString())
                    .text("StorageClass", entry.storageClass())
                    .text("Initiated", IsoTime.formatSeconds(entry.startedMs()));
            Parts.writePeople(call, xml, entry.initiator(), owners.apply(entry.owner()));
            Parts.writeChecksum(xml, entry.checksum());
            VersionName version = entry.name();
            if (version != null) {
                xml.text("VersionId", version.text());
            }
            xml.close();
        }
        for (String common : page.commonPrefixes()) {
            xml.open("CommonPrefixes").text("Prefix", encoded(common, urlEncoded)).close();
        }
    }

    /** Parses the upload id marker, which is ignored without a key marker. */
    private static @Nullable UploadId marker(String keyMarker, String idMarker) {
        if (keyMarker.isEmpty() || idMarker.isEmpty()) {
            return null;
        }
        try {
            return UploadId.parse(idMarker);
        } catch (IllegalArgumentException e) {
            throw Parameters.invalid("upload-id-marker", idMarker, "Invalid uploadId marker");
        }
    }

    private static String encoded(String key, boolean urlEncoded) {
        return urlEncoded ? UriCodec.encodePath(key) : key;
    }
}
