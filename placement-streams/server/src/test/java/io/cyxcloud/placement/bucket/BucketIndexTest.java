package io.cyxcloud.placement.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.query.MetadataResponse.BucketsResponse;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.model.MapStore;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.testkit.Seeds;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares bucket pages and counts with a model, and checks their cost in rows read. */
class BucketIndexTest {
    private static final List<String> OWNERS = List.of("", "a", "ab", "b");

    private final MapStore store = new MapStore();
    private final Rows rows = new Rows(store);
    private final BucketTables tables = new BucketTables(rows);

    private void create(String name, String owner) {
        tables.store(
                new BucketEvent.BucketCreated(
                        Given.command(1),
                        name,
                        Given.BUCKET,
                        owner,
                        "",
                        1,
                        false,
                        RequestOrigin.UNKNOWN));
    }

    private void delete(String name) {
        tables.store(
                new BucketEvent.BucketDeleted(
                        Given.command(2),
                        name,
                        Given.BUCKET,
                        Given.deletion(1),
                        1,
                        RequestOrigin.UNKNOWN));
    }

    @Test
    void pagesMatchTheModel() {
        Random random = new Random(Seeds.next());
        TreeMap<String, String> model = new TreeMap<>();
        for (int step = 0; step < 3_000; step++) {
            String name = "a" + word(random);
            if (model.remove(name) != null) {
                delete(name);
            } else {
                String owner = OWNERS.get(random.nextInt(OWNERS.size()));
                model.put(name, owner);
                create(name, owner);
            }
            String owner = random.nextBoolean() ? null : OWNERS.get(random.nextInt(OWNERS.size()));
            assertMatches(
                    model, new FindBuckets(word(random), word(random), owner, random.nextInt(6)));
        }
    }

    private static String word(Random random) {
        StringBuilder word = new StringBuilder();
        random.ints(random.nextInt(4), 'a', 'd').forEach(word::appendCodePoint);
        return word.toString();
    }

    private void assertMatches(SortedMap<String, String> model, FindBuckets query) {
        List<String> owned =
                model.keySet().stream()
                        .filter(name ->
                                query.owner() == null || query.owner().equals(model.get(name)))
                        .toList();
        List<String> matching =
                owned.stream()
                        .filter(name ->
                                name.startsWith(query.prefix())
                                        && name.compareTo(query.after()) > 0)
                        .toList();
        BucketsResponse page = tables.buckets(query);
        assertThat(page.rows().stream().map(BucketRow::name).toList())
                .as("%s", query)
                .isEqualTo(matching.stream().limit(query.countMax()).toList());
        assertThat(page.truncated()).isEqualTo(matching.size() > query.countMax());
        assertThat(page.totalCount()).isEqualTo(owned.size());
    }

    @Test
    void theKeysOfASettingLastAsLongAsItsDocument() {
        List<String> empty = store.dump();
        create("one", "a");
        create("two", "b");
        setPolicy("one", List.of("x", "y"));
        setPolicy("two", List.of("x", "xx"));
        assertThat(indexed("x")).containsExactly("one", "two");

        setPolicy("one", List.of("y", "z"));
        assertThat(indexed("x")).containsExactly("two");
        assertThat(indexed("y")).containsExactly("one");

        tables.store(
                new BucketEvent.BucketConfigured(
                        Given.command(4),
                        "one",
                        Given.BUCKET,
                        BucketSetting.POLICY,
                        null,
                        1,
                        List.of(),
                        RequestOrigin.UNKNOWN));
        assertThat(indexed("y")).isEmpty();
        delete("one");
        delete("two");
        tables.deleted().forget(Long.MAX_VALUE);
        assertThat(store.dump()).isEqualTo(empty);
    }

    private void setPolicy(String name, List<String> keys) {
        tables.store(
                new BucketEvent.BucketConfigured(
                        Given.command(3),
                        name,
                        Given.BUCKET,
                        BucketSetting.POLICY,
                        Bytes.copyOf(new byte[1]),
                        1,
                        keys,
                        RequestOrigin.UNKNOWN));
    }

    private List<String> indexed(String key) {
        return tables.buckets(new FindBuckets("", "", null, 10, key)).rows().stream()
                .map(BucketRow::name)
                .toList();
    }

    @Test
    void deletedBucketsLeaveNoIndexRows() {
        create("one", "a");
        List<String> before = store.dump();
        create("two", "a");
        create("other", "b");
        delete("two");
        delete("other");
        tables.deleted().forget(Long.MAX_VALUE);

        assertThat(store.dump()).isEqualTo(before);
    }

    @Test
    void anOwnersPageAndCountsDoNotReadOtherBuckets() {
        IntStream.range(0, 100_000).forEach(i -> create("bucket-" + i, "owner-" + i % 100));
        create("zz-1", "alice");
        create("zz-2", "alice");
        long before = store.rowsRead();
        assertThat(tables.buckets(new FindBuckets("", "", "alice", 1_000)).rows())
                .extracting(BucketRow::name)
                .containsExactly("zz-1", "zz-2");
        assertThat(tables.buckets(new FindBuckets("", "", null, 0)).totalCount())
                .isEqualTo(100_002);
        assertThat(
                        tables.ownedCount(
                                new CreateBucket(
                                        Given.command(3), "new", Given.BUCKET, "owner-7", "", 1)))
                .isEqualTo(1_000);
        assertThat(store.rowsRead() - before).isLessThan(30);
    }
}
