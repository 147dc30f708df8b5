package io.cyxcloud.admin.object;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.admin.bucket.BucketRoutes;
import io.cyxcloud.admin.bucket.S3Permissions;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.admin.job.Jobs;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.s3.auth.RequiredPermission;
import io.cyxcloud.s3.policy.core.Action;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Implements the endpoints that report on one object. */
public final class ObjectRoutes {
    private static final int CHUNK_BATCH_SIZE = 1_000;

    /** A console shares its heap with a server. */
    private static final int SERVED_CHUNKS_MAX = 4_000;

    private ObjectRoutes() {}

    public static List<Route<?, ?>> of(AdminCluster cluster) {
        return List.of(
                new Route<>(
                        ObjectApi.SHOW,
                        request -> BucketRoutes.objectArn(request.bucket(), request.key()),
                        (caller, request) -> show(cluster, caller, request)),
                new Route<>(
                        ObjectApi.EVENTS,
                        request -> BucketRoutes.objectArn(request.bucket(), request.key()),
                        (caller, request) -> events(cluster, caller, request)));
    }

    private static JobApi.Job events(
            AdminCluster cluster, Caller caller, ObjectApi.EventsRequest request)
            throws IOException, InterruptedException {
        BucketRow bucket = BucketRoutes.require(cluster.metadata(), request.bucket());
        S3Permissions permissions = S3Permissions.of(cluster, caller, bucket);
        permissions.requireReadNotDenied(request.key(), null);
        permissions.requireNotDenied(
                List.of(
                        RequiredPermission.onEveryVersion(
                                Action.GET_OBJECT_VERSION, request.key())));
        return Jobs.of(cluster)
                .start(
                        caller,
                        ObjectApi.EVENTS,
                        "List the events of %s/%s".formatted(request.bucket(), request.key()),
                        progress -> new ObjectEventsJob(cluster, request).run(bucket, progress));
    }

    private static ObjectApi.Shown show(
            AdminCluster cluster, Caller caller, ObjectApi.ShowRequest request)
            throws IOException, InterruptedException {
        S3Permissions.of(cluster, caller, request.bucket())
                .requireReadNotDenied(request.key(), BucketRoutes.version(request.version()));
        Metadata metadata = cluster.metadata();
        ObjectRow row = row(metadata, request.bucket(), request.key(), request.version());
        if (cluster.isServing()
                && row.version().body() instanceof Streamed body
                && body.streams().stream().mapToLong(StreamManifest::chunkCount).sum()
                        > SERVED_CHUNKS_MAX) {
            throw AdminException.conflict(
                    "the object has more than %,d chunks: page through them in the console, or run the command with --data on a server"
                            .formatted(SERVED_CHUNKS_MAX));
        }
        ObjectReport report =
                new ObjectReport(request.bucket(), request.key(), row, chunks(metadata, row));
        return new ObjectApi.Shown(request.json() ? report.json() + "\n" : report.text());
    }

    private static List<ChunkLocation> chunks(Metadata metadata, ObjectRow row) {
        Set<StreamId> seen = new HashSet<>(); // A copy can have many slices of one stream.
        return switch (row.version().body()) {
            case Inline _ -> List.of();
            case Packed packed -> metadata.chunks(packed.pack(), 0, 1);
            case Streamed streamed ->
                    streamed.streams().stream()
                            .filter(stream -> seen.add(stream.stream()))
                            .flatMap(stream -> chunks(metadata, stream).stream())
                            .toList();
        };
    }

    private static List<ChunkLocation> chunks(Metadata metadata, StreamManifest stream) {
        List<ChunkLocation> chunks = new ArrayList<>();
        StreamId id = stream.stream();
        for (int first = 0; first < stream.chunkCount(); first += CHUNK_BATCH_SIZE) {
            int count = Math.min(CHUNK_BATCH_SIZE, stream.chunkCount() - first);
            chunks.addAll(metadata.chunks(id, first, count));
        }
        return chunks;
    }

    private static ObjectRow row(
            Metadata metadata, String bucket, String key, @Nullable String version) {
        FoundVersion found =
                metadata.find(
                        BucketRoutes.require(metadata, bucket).bucket(),
                        key,
                        BucketRoutes.version(version));
        if (found.marker() != null) {
            throw AdminException.notFound(
                    "%s/%s is deleted (delete marker %s); see 'object history'"
                            .formatted(bucket, key, found.marker().name().text()));
        }
        if (found.row() == null) {
            throw AdminException.notFound(
                    "there is no %s%s in %s; see 'object history' for past versions"
                            .formatted(key, version == null ? "" : " " + version, bucket));
        }
        return found.row();
    }
}
