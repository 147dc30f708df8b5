package io.cyxcloud.s3.inventory.core;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The inventory configurations of a bucket, by id. */
public record BucketInventories(SortedMap<String, StoredConfiguration> byId) {
    /** S3 allows 1,000 and lists 100 per page. */
    public static final int COUNT_MAX = 100;

    public static final BucketInventories NONE = new BucketInventories(new TreeMap<>());

    private static final String ROOT = "BucketInventories";

    /**
     * A configuration with the time at which it was stored.
     *
     * @param sinceMs the time of the PUT in Unix ms, which is also the first report's snapshot time
     */
    public record StoredConfiguration(InventoryConfiguration configuration, long sinceMs) {
        /** Returns the snapshot time of the latest report that is due, in Unix ms. */
        public long dueMs(long nowMs) {
            return Math.max(sinceMs, configuration.frequency().latestDueMs(nowMs));
        }
    }

    public BucketInventories with(InventoryConfiguration configuration, long nowMs) {
        SortedMap<String, StoredConfiguration> all = new TreeMap<>(byId);
        all.put(configuration.id(), new StoredConfiguration(configuration, nowMs));
        return new BucketInventories(all);
    }

    public BucketInventories without(String id) {
        SortedMap<String, StoredConfiguration> all = new TreeMap<>(byId);
        all.remove(id);
        return new BucketInventories(all);
    }

    /** Encodes the configurations as a bucket setting, or returns null if there are none. */
    public @Nullable Bytes encode() {
        if (byId.isEmpty()) {
            return null;
        }
        XmlWriter xml = XmlWriter.document(ROOT);
        for (StoredConfiguration stored : byId.values()) {
            xml.open("Kept").text("SinceMs", stored.sinceMs());
            stored.configuration().write(xml);
            xml.close();
        }
        return Bytes.copyOf(xml.finish().getBytes(StandardCharsets.UTF_8));
    }

    /** Decodes the output of {@link #encode}. Null means no configurations. */
    public static BucketInventories decode(@Nullable Bytes stored) {
        if (stored == null) {
            return NONE;
        }
        SortedMap<String, StoredConfiguration> all = new TreeMap<>();
        for (XmlElement element : XmlElement.parse(stored.toArray(), ROOT).children()) {
            XmlElement document = element.child(InventoryConfiguration.ROOT);
            String sinceMs = element.childText("SinceMs");
            if (document == null || sinceMs == null) {
                throw new IllegalStateException(
                        "malformed stored inventory configuration: " + element);
            }
            InventoryConfiguration configuration = InventoryConfiguration.of(document);
            all.put(
                    configuration.id(),
                    new StoredConfiguration(configuration, Long.parseLong(sinceMs)));
        }
        return new BucketInventories(all);
    }

    /** Returns the ListBucketInventoryConfigurations response as a single page. */
    public String toListXml() {
        XmlWriter xml = XmlWriter.document("ListInventoryConfigurationsResult");
        for (Map.Entry<String, StoredConfiguration> entry : byId.entrySet()) {
            entry.getValue().configuration().write(xml);
        }
        return xml.text("IsTruncated", false).finish();
    }
}
