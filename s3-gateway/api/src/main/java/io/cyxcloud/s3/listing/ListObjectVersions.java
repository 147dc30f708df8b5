package io.cyxcloud.s3.listing;

import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.query.ListedVersion;
import io.cyxcloud.placement.api.query.VersionPage;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.protocol.core.Owner;
import io.cyxcloud.s3.protocol.core.RestoreStatus;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Handles ListObjectVersions. */
public final class ListObjectVersions implements OperationHandler {
    @Override
    public Reply handle(S3Call call) {
        ListingParameters listing = ListingParameters.of(call.query());
        String keyMarker = Parameters.text(call.query(), "key-marker");
        String versionMarker = Parameters.text(call.query(), "version-id-marker");
        VersionPage page = fetch(call, listing, keyMarker, marker(keyMarker, versionMarker));
        XmlWriter xml = XmlWriter.document("ListVersionsResult").text("Name", call.bucketName());
        listing.writeParameters(xml);
        xml.text("KeyMarker", listing.encoded(keyMarker))
                .text("VersionIdMarker", versionMarker)
                .text("IsTruncated", page.truncated());
        if (page.truncated()) {
            xml.text("NextKeyMarker", listing.encoded(page.nextKeyMarker()));
            VersionName next = page.nextVersionMarker();
            if (next != null) {
                xml.text("NextVersionIdMarker", next.text());
            }
        }
        Function<@Nullable String, Owner> owners = call.owners();
        var metadata =
                ListedMetadata.of(
                        call,
                        page.entries(),
                        entry ->
                                entry.deleteMarker()
                                        ? ListedMetadata.NONE
                                        : ListedMetadata.find(
                                                call, entry.key(), entry.name(), entry.etag()));
        for (ListedVersion entry : page.entries()) {
            write(call, listing, xml, entry, owners.apply(entry.owner()), metadata.next());
        }
        listing.writePrefixes(xml, page.commonPrefixes());
        return Reply.xml(xml.finish());
    }

    private static @Nullable VersionName marker(String keyMarker, String versionMarker) {
        if (versionMarker.isEmpty()) {
            return null;
        }
        if (keyMarker.isEmpty()) {
            throw S3Error.INVALID_ARGUMENT
                    .failure("A version-id marker cannot be specified without a key marker.")
                    .with("ArgumentName", "version-id-marker")
                    .with("ArgumentValue", versionMarker);
        }
        try {
            return ObjectNames.version(versionMarker);
        } catch (S3Exception e) {
            throw e.withArgument("version-id-marker", versionMarker);
        }
    }

    private static VersionPage fetch(
            S3Call call,
            ListingParameters listing,
            String keyMarker,
            @Nullable VersionName marker) {
        BucketId bucket = call.bucket();
        String start = listing.startAfter(call, keyMarker);
        return listing.keysMax() == 0
                ? VersionPage.EMPTY
                : call.backend()
                        .metadata()
                        .versions(
                                new VersionsQuery(
                                        bucket,
                                        listing.prefix(),
                                        listing.delimiter(),
                                        start,
                                        listing.isGrouped(call, keyMarker) ? null : marker,
                                        listing.keysMax()));
    }

    private static void write(
            S3Call call,
            ListingParameters listing,
            XmlWriter xml,
            ListedVersion entry,
            Owner owner,
            ListedMetadata metadata) {
        xml.open(entry.deleteMarker() ? "DeleteMarker" : "Version")
                .text("Key", listing.encoded(entry.key()))
                .text("VersionId", entry.name().text())
                .text("IsLatest", entry.latest())
                .text("LastModified", IsoTime.formatSeconds(entry.modifiedMs()));
        if (!entry.deleteMarker()) {
            xml.text("ETag", "\"" + entry.etag() + "\"")
                    .text("Size", entry.sizeBytes())
                    .text("StorageClass", entry.storageClass());
            RestoreStatus.write(xml, call.headers(), entry.storageClass());
            ListingParameters.writeChecksum(xml, entry.checksum());
        }
        metadata.write(xml);
        xml.person("Owner", owner.id(), owner.displayName()).close();
    }
}
