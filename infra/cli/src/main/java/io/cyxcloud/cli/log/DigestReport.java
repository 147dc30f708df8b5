package io.cyxcloud.cli.log;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.api.query.AppliedPosition;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.PartitionDigest;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.json.EventJson;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats partition digests as text or JSON and compares two sets of digests. Pure. */
final class DigestReport {

    private DigestReport() {}

    /** Returns a table with one line per store, summed over the store's partitions. */
    static String table(List<PartitionDigest> digests) {
        StringBuilder out =
                new StringBuilder("store    partitions        rows           bytes  digest\n");
        for (MetadataTable table : MetadataTable.values()) {
            List<PartitionDigest> tableDigests = tableDigests(digests, table);
            out.append(
                    String.format(
                            Locale.ROOT,
                            "%-8s %10d %11d %15d  %s%n",
                            name(table),
                            tableDigests.size(),
                            tableDigests.stream().mapToLong(PartitionDigest::rowCount).sum(),
                            tableDigests.stream().mapToLong(PartitionDigest::rowBytes).sum(),
                            sum(tableDigests).toHex()));
        }
        return out.toString();
    }

    static String json(List<PartitionDigest> digests) {
        return EventJson.render(digests).toPrettyString();
    }

    /**
     * Parses the output of {@link #json}.
     *
     * @throws OperatorException if the text is not in that format
     */
    static List<PartitionDigest> parse(String text) {
        List<PartitionDigest> digests = new ArrayList<>();
        try {
            for (JsonNode digest : Json.MAPPER.readTree(text)) {
                List<AppliedPosition> positions = new ArrayList<>();
                for (JsonNode at : digest.required("positions")) {
                    positions.add(
                            new AppliedPosition(
                                    at.required("topic").asText(),
                                    at.required("partition").asInt(),
                                    at.required("offset").asLong()));
                }
                digests.add(
                        new PartitionDigest(
                                MetadataTable.valueOf(digest.required("table").asText()),
                                digest.required("partition").asInt(),
                                positions,
                                digest.required("rowCount").asLong(),
                                digest.required("rowBytes").asLong(),
                                Bytes.ofHex(digest.required("digest").asText())));
            }
        } catch (JsonProcessingException | IllegalArgumentException e) {
            throw new OperatorException(
                    "expected the output of 'cyxcloud log digest --json': " + e.getMessage(), e);
        }
        if (digests.isEmpty()) {
            throw new OperatorException("expected digests from 'cyxcloud log digest --json'");
        }
        return digests;
    }

    /** Returns one line for each partition whose digests differ, or an empty list if all match. */
    static List<String> differences(List<PartitionDigest> live, List<PartitionDigest> replayed) {
        List<String> lines = new ArrayList<>();
        for (PartitionDigest digest : live) {
            String name = name(digest.table()) + "-" + digest.partition();
            replayed.stream()
                    .filter(r -> r.table() == digest.table() && r.partition() == digest.partition())
                    .findFirst()
                    .ifPresentOrElse(
                            other -> {
                                if (!digest.equals(other)) {
                                    lines.add(name + " differs: " + digest + ", replayed " + other);
                                }
                            },
                            () -> lines.add(name + " was not replayed"));
        }
        return lines;
    }

    private static List<PartitionDigest> tableDigests(
            List<PartitionDigest> digests, MetadataTable table) {
        return digests.stream().filter(digest -> digest.table() == table).toList();
    }

    private static String name(MetadataTable table) {
        return table.name().toLowerCase(Locale.ROOT);
    }

    /** Adds up partition digests. This is valid because each digest is itself a sum over rows. */
    private static Bytes sum(List<PartitionDigest> digests) {
        ByteBuffer sum = ByteBuffer.allocate(4 * Long.BYTES);
        for (PartitionDigest digest : digests) {
            ByteBuffer words = digest.digest().toBuffer();
            for (int at = 0; at < sum.capacity(); at += Long.BYTES) {
                sum.putLong(at, sum.getLong(at) + words.getLong(words.position() + at));
            }
        }
        return Bytes.copyOf(sum);
    }
}
