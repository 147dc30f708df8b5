package io.cyxcloud.admin.object;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.runtime.json.EventJson;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Formats an object version and its shard locations as text or JSON. Pure.
 *
 * @param chunks the chunks of all of the version's streams, in order
 */
record ObjectReport(String bucket, String key, ObjectRow row, List<ChunkLocation> chunks) {
    ObjectReport {
        chunks = List.copyOf(chunks);
    }

    String text() {
        ObjectVersion version = row.version();
        StringBuilder out = new StringBuilder();
        line(out, "object", bucket + "/" + key);
        line(out, "version", row.name().text());
        line(out, "written", Instant.ofEpochMilli(row.modifiedMs()).toString());
        line(out, "size", Plural.of(version.sizeBytes(), "byte"));
        line(out, "etag", version.etag());
        line(out, "class", version.attributes().storageClass());
        switch (version.body()) {
            case Inline _ ->
                    line(out, "bytes", "inline in the log and the metadata stores: no shards");
            case Packed packed -> {
                line(
                        out,
                        "bytes",
                        String.format(
                                Locale.ROOT,
                                "entry %d of %d in a pack, at offset %,d",
                                packed.index() + 1,
                                packed.shape().entryCount(),
                                packed.offsetBytes()));
                chunks.forEach(chunk -> line(out, "chunk", text(chunk)));
            }
            case Streamed _ -> chunks.forEach(chunk -> line(out, "chunk", text(chunk)));
        }
        return out.toString();
    }

    private static String text(ChunkLocation chunk) {
        int total = chunk.scheme().totalShards();
        return "%s %d: %d of %s of %s:%s"
                .formatted(
                        chunk.chunk().stream(),
                        chunk.chunk().position(),
                        chunk.health().availableCount(),
                        Plural.of(total, "shard"),
                        Plural.of(chunk.shardSizeBytes(), "byte"),
                        IntStream.range(0, total)
                                .mapToObj(index -> " " + index + ":" + holders(chunk, index))
                                .collect(Collectors.joining()));
    }

    private static String holders(ChunkLocation chunk, int index) {
        String holders =
                chunk.shards().stream()
                        .filter(shard -> shard.index() == index)
                        .map(ObjectReport::holder)
                        .collect(Collectors.joining(","));
        return holders.isEmpty() ? "-" : holders;
    }

    private static String holder(ShardLocation shard) {
        return shard.disk() + (shard.acknowledged() ? "" : "?");
    }

    private static void line(StringBuilder out, String name, String value) {
        out.append(String.format(Locale.ROOT, "%-8s %s%n", name, value));
    }

    String json() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("bucket", bucket);
        json.put("key", key);
        json.put("version", row.name().text());
        json.set("object", EventJson.render(row.version()));
        json.set("chunks", EventJson.render(chunks));
        return json.toString();
    }
}
