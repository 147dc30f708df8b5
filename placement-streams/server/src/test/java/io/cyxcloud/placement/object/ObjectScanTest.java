package io.cyxcloud.placement.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.ApplyBucketRules;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedVersion;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.listing.core.ListingPages;
import io.cyxcloud.placement.model.MapStore;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.object.core.ObjectDecider;
import io.cyxcloud.placement.object.core.ObjectFold;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.store.CoalescingStore;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StandaloneRocksStore;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Verifies that a listing's cost grows with its result size, not with the number of stored
 * versions.
 */
class ObjectScanTest {
    private static final int KEYS = 20;
    private static final int VERSIONS = 60;

    private final MapStore store = new MapStore();
    private final ObjectTables tables = new ObjectTables(new Rows(store));
    private final ObjectScan scan = new ObjectScan(new Rows(store), ObjectScan.ROWS_AS_OF_MAX);
    private long next = 1;

    /** Writes 20 keys with many versions under two prefixes, and deletes every other key. */
    @BeforeEach
    void fill() {
        apply(
                new ApplyBucketRules(
                        Given.command(next++),
                        Given.BUCKET,
                        new BucketRules(1, BucketVersioning.ENABLED, false, null),
                        null,
                        null));
        for (int key = 0; key < KEYS; key++) {
            for (int version = 0; version < VERSIONS; version++) {
                long number = next++;
                apply(
                        CommitObject.withoutAnnotations(
                                Given.command(number),
                                Given.BUCKET,
                                key(key),
                                Given.version(number, 5),
                                new Always()));
            }
            if (key % 2 == 0) {
                apply(
                        new DeleteObject(
                                Given.command(next++),
                                Given.BUCKET,
                                key(key),
                                new Always(),
                                1,
                                null,
                                false));
            }
        }
    }

    @Test
    void aListingOfObjectsReadsNoOldVersion() {
        long before = store.rowsRead();
        assertThat(scan.objects(new ListQuery(Given.BUCKET, "", "", "", 1_000)).items())
                .hasSize(KEYS / 2);
        assertThat(store.rowsRead() - before).isEqualTo(KEYS / 2);
    }

    @Test
    void versionListingReadsRowsInProportionToPageSize() {
        long before = store.rowsRead();
        VersionsQuery query = new VersionsQuery(Given.BUCKET, "", "", key(3), null, 10);
        assertThat(scan.versions(query).items()).hasSize(10);
        assertThat(store.rowsRead() - before).isLessThan(30);
    }

    @Test
    void skipsCommonPrefixWithOneSeek() {
        long before = store.rowsRead();
        VersionsQuery query = new VersionsQuery(Given.BUCKET, "", "/", "", null, 10);
        assertThat(scan.versions(query).items())
                .extracting(item -> item.key())
                .containsExactly("0/", "1/");
        assertThat(store.rowsRead() - before).isLessThan(10);
    }

    /** The marker is the newest version, which is deleted between two pages. */
    @Test
    void listingResumesAfterDeletedMarkerVersion() {
        ListedVersion newest = page(key(1), null).getFirst();
        assertThat(newest.latest()).isTrue();
        apply(
                new DeleteObject(
                        Given.command(next++),
                        Given.BUCKET,
                        key(1),
                        new Always(),
                        1,
                        newest.name(),
                        false));
        List<ListedVersion> after = page(key(1), newest.position());
        assertThat(after.getFirst().latest()).isTrue();
        assertThat(after.getFirst().sequence()).isEqualTo(newest.sequence() - 1);
        assertThat(after).extracting(ListedVersion::sequence).doesNotHaveDuplicates();
        ListedVersion marker = page(key(2), null).getFirst();
        assertThat(marker.deleteMarker()).isTrue();
        assertThat(page(key(2), marker.position()).getFirst().sequence())
                .isEqualTo(marker.sequence() - 1);
    }

    /** Lists the key's versions after the marker, or from the newest if the marker is null. */
    private List<ListedVersion> page(String key, @Nullable VersionName marker) {
        VersionsQuery query =
                new VersionsQuery(Given.BUCKET, key, "", marker == null ? "" : key, marker, 10);
        return ListingPages.versionPage(scan.versions(query)).entries();
    }

    @Test
    void decisionCostIsIndependentOfVersionCount() {
        long before = store.rowsRead();
        apply(
                CommitObject.withoutAnnotations(
                        Given.command(next++),
                        Given.BUCKET,
                        key(1),
                        Given.version(next++, 5),
                        new Always()));
        assertThat(store.rowsRead() - before).isLessThan(10);
    }

    @Test
    void aPageOfCommonPrefixesReadsEachBlockOnce(@TempDir Path directory) throws RocksDBException {
        var rocks = new StandaloneRocksStore(directory.resolve("rows"));
        // The counters belong to the thread, so any database shows them.
        try (RocksDB meter = RocksDB.open(directory.resolve("meter").toString())) {
            List<String> prefixes = IntStream.range(100, 600).mapToObj(i -> i + "/").toList();
            for (String name : List.of("a", "b")) {
                prefixes.forEach(prefix ->
                        rocks.put(ObjectKeys.object(Given.BUCKET, prefix + name), new byte[0]));
                rocks.flush();
            }
            var builder =
                    Stores.keyValueStoreBuilder(
                            new Existing(rocks, "rows", "test"),
                            Serdes.Bytes(),
                            Serdes.ByteArray());
            Rows rows = new Rows(new CoalescingStore.Builder(builder).build());
            meter.setPerfLevel(PerfLevel.ENABLE_COUNT);
            meter.getPerfContext().reset();

            var page =
                    new ObjectScan(rows, 1)
                            .objects(new ListQuery(Given.BUCKET, "", "/", "", 1_000));

            assertThat(page.items()).map(item -> item.key()).isEqualTo(prefixes);
            assertThat(meter.getPerfContext().getBlockCacheHitCount()).isLessThan(50);
        } finally {
            rocks.discard();
        }
    }

    private record Existing(KeyValueStore<Bytes, byte[]> get, String name, String metricsScope)
            implements KeyValueBytesStoreSupplier {}

    private static String key(int number) {
        return "%d/%02d".formatted(number * 2 / KEYS, number);
    }

    private void apply(ObjectCommand command) {
        ObjectState before = tables.load(command);
        tables.store(
                command,
                before,
                ObjectFold.apply(
                        before, ObjectDecider.decide(before, command, Long.MAX_VALUE).events()),
                new CommandTimestamp(next, next));
    }
}
