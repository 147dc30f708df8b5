package io.cyxcloud.admin.bucket;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.EventHold;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.ListedVersion;
import io.cyxcloud.placement.api.query.VersionPage;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Renders an object, its versions and shard locations as JSON. Reads are linearizable and bounded
 * by a page size. Blocking; thread-safe.
 */
final class ObjectLayouts {
    static final int VERSIONS_MAX = 100;
    static final int CHUNKS_MAX = 64;

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private final Metadata metadata;

    ObjectLayouts(Metadata metadata) {
        this.metadata = metadata;
    }

    /**
     * Returns one version of a key, the list of its versions, and a page of its chunks with their
     * shards.
     */
    Optional<ObjectNode> object(
            String bucket, String key, @Nullable VersionName version, int streamIndex, int chunk) {
        return metadata.bucket(bucket)
                .map(row -> {
                    ObjectRow found = metadata.find(row.bucket(), key, version).row();
                    ArrayNode versions = versions(row, key);
                    boolean truncated = versions.size() > VERSIONS_MAX;
                    if (truncated) {
                        versions.remove(VERSIONS_MAX);
                    }
                    return object(row, key, found, versions, streamIndex, chunk)
                            .put("versionsTruncated", truncated);
                });
    }

    private ObjectNode object(
            BucketRow row,
            String key,
            @Nullable ObjectRow found,
            ArrayNode versions,
            int streamIndex,
            int chunk) {
        ObjectNode json = JSON.objectNode();
        json.put("bucket", row.name()).put("key", key);
        json.set("versions", versions);
        if (found == null) {
            json.putNull("version");
            return json;
        }
        json.set("version", version(found.version()));
        switch (found.version().body()) {
            case Inline inline ->
                    json.putObject("body")
                            .put("kind", "inline")
                            .put("encryptedBytes", inline.ciphertext().size());
            case Packed packed -> json.set("body", packed(packed));
            case Streamed streamed -> json.set("body", streams(streamed, streamIndex, chunk));
        }
        return json;
    }

    /** Returns the newest versions of a key, with one extra entry if the list is truncated. */
    private ArrayNode versions(BucketRow row, String key) {
        ArrayNode json = JSON.arrayNode();
        VersionPage page =
                metadata.versions(
                        new VersionsQuery(row.bucket(), key, "", "", null, VERSIONS_MAX + 1));
        for (ListedVersion one : page.entries()) {
            if (one.key().equals(key)) { // The key's own versions sort before those of longer keys.
                json.addObject()
                        .put("id", one.name().text())
                        .put("latest", one.latest())
                        .put("deleteMarker", one.deleteMarker())
                        .put("sizeBytes", one.sizeBytes())
                        .put("etag", one.etag())
                        .put("modifiedMs", one.modifiedMs());
            }
        }
        return json;
    }

    private static ObjectNode version(ObjectVersion version) {
        ObjectNode json = JSON.objectNode();
        json.put("sizeBytes", version.sizeBytes())
                .put("etag", version.etag())
                .put("modifiedMs", version.modifiedMs())
                .put("storageClass", version.attributes().storageClass())
                .put("legalHold", version.attributes().legalHold());
        if (version.attributes().retention() != null) {
            json.put(
                            "retainedUntilMs",
                            version.attributes().retention().untilMsAt(System.currentTimeMillis()))
                    .put("eventHold", version.attributes().retention().eventHold() == EventHold.ON)
                    .put("retention", version.attributes().retention().mode().name());
        }
        version.attributes().headers().forEach(json.putObject("headers")::put);
        version.attributes().userMetadata().forEach(json.putObject("metadata")::put);
        version.checksums().forEach(json.putObject("checksums")::put);
        version.attributes().tags().forEach(json.putObject("tags")::put);
        return json;
    }

    private ObjectNode packed(Packed body) {
        ObjectNode json = JSON.objectNode();
        json.put("kind", "packed")
                .put("pack", body.pack().value().toString())
                .put("entryCount", body.shape().entryCount())
                .put("offsetBytes", body.offsetBytes());
        ArrayNode chunks = json.putArray("chunks");
        metadata.chunks(body.pack(), 0, 1).forEach(chunk -> chunks.add(chunk(chunk)));
        return json;
    }

    private ObjectNode streams(Streamed body, int streamIndex, int firstChunk) {
        ObjectNode json = JSON.objectNode();
        json.put("kind", "streams").put("streamIndex", streamIndex).put("firstChunk", firstChunk);
        ArrayNode streams = json.putArray("streams");
        for (StreamManifest one : body.streams()) {
            streams.addObject()
                    .put("id", one.stream().value().toString())
                    .put("chunks", one.chunkCount())
                    .put("lengthBytes", one.contentBytes());
        }
        ArrayNode chunks = json.putArray("chunks");
        if (streamIndex < body.streams().size()) {
            StreamManifest stream = body.streams().get(streamIndex);
            int count = Math.min(CHUNKS_MAX, stream.chunkCount() - firstChunk);
            if (count > 0) {
                metadata.chunks(stream.stream(), firstChunk, count)
                        .forEach(chunk -> chunks.add(chunk(chunk)));
            }
        }
        return json;
    }

    private static ObjectNode chunk(ChunkLocation chunk) {
        ObjectNode json = JSON.objectNode();
        json.put("index", chunk.chunk().position())
                .put("storageClass", chunk.storageClass())
                .put("scheme", chunk.scheme().family().label())
                .put("shardCount", chunk.scheme().totalShards())
                .put("dataShards", chunk.scheme().dataShards())
                .put("lengthBytes", chunk.lengthBytes())
                .put("shardSizeBytes", chunk.shardSizeBytes())
                .put("available", chunk.health().availableCount());
        ArrayNode missing = json.putArray("missing");
        chunk.health().missing().forEach(missing::add);
        ArrayNode shards = json.putArray("shards");
        for (ShardLocation shard : chunk.shards()) {
            shards.addObject()
                    .put("index", shard.index())
                    .put("disk", shard.disk().value())
                    .put("acknowledged", shard.acknowledged());
        }
        return json;
    }
}
