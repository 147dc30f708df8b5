package io.cyxcloud.tools.audit;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.ListedUpload;
import io.cyxcloud.placement.api.query.ListedVersion;
import io.cyxcloud.placement.api.query.MetadataResponse.StoredPageResponse;
import io.cyxcloud.placement.api.query.PackMember;
import io.cyxcloud.placement.api.query.PartPage;
import io.cyxcloud.placement.api.query.UploadPage;
import io.cyxcloud.placement.api.query.UploadsQuery;
import io.cyxcloud.placement.api.query.VersionPage;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.tools.audit.core.StreamUse;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the streams that a bucket references: those of all object versions and of the parts of
 * in-progress uploads. Streams that only history references are not listed; the disk audit covers
 * them. Blocking and thread-safe. Holds one page in memory.
 */
final class BucketStreamScanner {
    private static final int PAGE_SIZE = 1_000;

    /** Receives the listed versions and uploads. */
    interface Visitor {
        /** Receives a version that needs nothing but a pack. */
        void packed(StreamUse use);

        void version(BucketRow bucket, ListedVersion version);

        void upload(BucketRow bucket, ListedUpload upload);

        /** Returns whether the scan should stop. */
        boolean isFull();
    }

    private final Metadata metadata;

    BucketStreamScanner(Metadata metadata) {
        this.metadata = metadata;
    }

    void scan(BucketRow bucket, Visitor visitor) {
        BucketId id = bucket.bucket();
        for (int partition = 0; metadata.hasObjectPartition(partition); partition++) {
            scanVersions(bucket, partition, visitor);
        }
        String uploadKey = "";
        @Nullable UploadId upload = null;
        while (!visitor.isFull()) {
            UploadPage page =
                    metadata.uploads(new UploadsQuery(id, "", "", uploadKey, upload, PAGE_SIZE));
            page.entries().forEach(entry -> visitor.upload(bucket, entry));
            if (!page.truncated()) {
                return;
            }
            uploadKey = page.nextKeyMarker();
            upload = page.nextUploadIdMarker();
        }
    }

    private void scanVersions(BucketRow bucket, int partition, Visitor visitor) {
        BucketId id = bucket.bucket();
        VersionPage page = VersionPage.EMPTY;
        do {
            var query =
                    new VersionsQuery(
                            id, "", "", page.nextKeyMarker(), page.nextVersionMarker(), PAGE_SIZE);
            StoredPageResponse stored = metadata.storedVersions(partition, query);
            for (PackMember one : stored.packed()) {
                visitor.packed(
                        new StreamUse.OfVersion(
                                bucket.name(), id, one.key(), one.version(), one.pack(), 1, true));
            }
            page = stored.others();
            page.entries().forEach(entry -> visitor.version(bucket, entry));
        } while (page.truncated() && !visitor.isFull());
    }

    /**
     * Returns the streams that a version and its annotations reference now; none if it was deleted.
     */
    List<StreamUse> uses(BucketRow bucket, String key, VersionName version) {
        return uses(bucket.name(), bucket.bucket(), key, version);
    }

    private List<StreamUse> uses(String name, BucketId bucket, String key, VersionName version) {
        ObjectRow row = metadata.find(bucket, key, version).row();
        if (row == null) {
            return List.of();
        }
        Stream<ObjectBody> texts =
                metadata.annotations(bucket, key, row, null).stream()
                        .flatMap(List::stream)
                        .map(one -> one.annotation().body());
        return Stream.concat(Stream.of(row.version().body()), texts)
                .flatMap(body -> uses(name, bucket, key, version, body).stream())
                .distinct()
                .toList();
    }

    /**
     * Returns a page of an upload's parts after the given number, or empty if the upload is gone.
     */
    Optional<PartPage> parts(BucketId bucket, String key, UploadId upload, int afterPart) {
        return metadata.parts(bucket, key, upload, afterPart, PAGE_SIZE);
    }

    /** Returns whether the version or part still references the stream. */
    boolean isStillReferenced(StreamUse use) {
        return switch (use) {
            case StreamUse.OfVersion of ->
                    uses(of.bucketName(), of.bucket(), of.key(), of.version()).contains(of);
            case StreamUse.OfPart of ->
                    parts(of.bucket(), of.key(), of.upload(), of.part() - 1).stream()
                            .flatMap(page -> page.parts().stream())
                            .flatMap(part -> part.streams().stream())
                            .anyMatch(stream -> stream.equals(of.manifest()));
        };
    }

    private static List<StreamUse> uses(
            String name, BucketId bucket, String key, VersionName version, ObjectBody body) {
        return switch (body) {
            case Inline _ -> List.of();
            case Packed packed ->
                    List.of(
                            new StreamUse.OfVersion(
                                    name, bucket, key, version, packed.pack(), 1, true));
            case Streamed streamed ->
                    streamed.streams().stream()
                            .<StreamUse>map(one ->
                                    new StreamUse.OfVersion(
                                            name,
                                            bucket,
                                            key,
                                            version,
                                            one.stream(),
                                            one.chunkCount(),
                                            false))
                            .distinct()
                            .toList();
        };
    }
}
