package io.cyxcloud.s3.inventory.core;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.s3.protocol.core.UriCodec;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * An inventory report of a bucket at a point in time. Defines the report's file names and contents
 * in S3's layout.
 *
 * @param owner the id of the bucket owner
 * @param atMs the snapshot time in Unix ms
 */
public record Inventory(
        String bucket, String owner, InventoryConfiguration configuration, long atMs) {
    private static final DateTimeFormatter TIMESTAMP_FORMAT =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH-mm'Z'", Locale.ROOT);
    private static final String FORMAT_VERSION = "2016-11-30";

    /**
     * A file of report rows.
     *
     * @param md5 the file's MD5 in hex
     */
    public record DataFile(String key, long sizeBytes, String md5) {}

    public String dataKey(String uniqueName) {
        return keyPrefix() + "data/" + uniqueName + configuration.format().extension();
    }

    /** Returns the key of the manifest. It is written last and marks the report as complete. */
    public String manifestKey() {
        return keyPrefix() + timestamp() + "/manifest.json";
    }

    /** Returns the key of the object that holds the manifest's MD5 in hex. */
    public String checksumKey() {
        return keyPrefix() + timestamp() + "/manifest.checksum";
    }

    private String timestamp() {
        return TIMESTAMP_FORMAT.format(Instant.ofEpochMilli(atMs).atOffset(ZoneOffset.UTC));
    }

    private String keyPrefix() {
        return keyPrefix(bucket, configuration);
    }

    /** Returns the prefix of all keys that a bucket's inventory writes. */
    public static String keyPrefix(String bucket, InventoryConfiguration configuration) {
        String prefix = configuration.targetPrefix() == null ? "" : configuration.targetPrefix();
        String parent = prefix.isEmpty() || prefix.endsWith("/") ? prefix : prefix + "/";
        return parent + bucket + "/" + configuration.id() + "/";
    }

    /** Returns the CSV row of an entry, including the line terminator. */
    public String csvLine(InventoryEntry entry) {
        List<String> values = values(entry);
        values.set(1, UriCodec.encodePath(entry.key()));
        return values.stream()
                .map(value -> '"' + value.replace("\"", "\"\"") + '"')
                .collect(Collectors.joining(",", "", "\n"));
    }

    /** Returns the entry's value for each column. Absent values are empty strings. */
    List<String> values(InventoryEntry entry) {
        List<String> values = new ArrayList<>();
        values.add(bucket);
        values.add(entry.key());
        if (configuration.allVersions()) {
            VersionName name = entry.name();
            values.add(name == null || name instanceof VersionName.NullVersion ? "" : name.text());
            values.add(Boolean.toString(entry.latest()));
            values.add(Boolean.toString(entry.deleteMarker()));
        }
        configuration.fields().forEach(field -> values.add(field.value(entry, owner)));
        return values;
    }

    List<String> columns() {
        List<String> names = new ArrayList<>(List.of("Bucket", "Key"));
        if (configuration.allVersions()) {
            names.addAll(List.of("VersionId", "IsLatest", "IsDeleteMarker"));
        }
        configuration.fields().forEach(field -> names.add(field.text()));
        return names;
    }

    /** Returns the JSON manifest that lists the data files. */
    public String manifest(List<DataFile> files) {
        ObjectNode manifest = Json.MAPPER.createObjectNode();
        manifest.put("sourceBucket", bucket)
                .put("destinationBucket", configuration.arn())
                .put("version", FORMAT_VERSION)
                .put("creationTimestamp", Long.toString(atMs))
                .put("fileFormat", configuration.format().text())
                .put("fileSchema", String.join(", ", columns()));
        ArrayNode listed = manifest.putArray("files");
        for (DataFile file : files) {
            listed.addObject()
                    .put("key", file.key())
                    .put("size", file.sizeBytes())
                    .put("MD5checksum", file.md5());
        }
        return manifest.toPrettyString();
    }
}
