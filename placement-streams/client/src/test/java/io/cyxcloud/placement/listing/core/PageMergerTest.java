package io.cyxcloud.placement.listing.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.placement.listing.core.Listing.Item;
import io.cyxcloud.testkit.Seeds;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares pages merged from several lists with the page of their union. */
class PageMergerTest {
    private static final int ROUNDS = 3_000;

    @Test
    void returnsCorrectPageForAnyKeyDistribution() {
        long seed = Seeds.next();
        Random random = new Random(seed);
        for (int round = 0; round < ROUNDS; round++) {
            int lists = 1 + random.nextInt(9);
            int itemsMax = random.nextInt(40);
            int keys = random.nextInt(120);
            boolean skewed = random.nextBoolean();
            List<TreeSet<String>> keysByList =
                    IntStream.range(0, lists).mapToObj(_ -> new TreeSet<String>()).toList();
            TreeSet<String> all = new TreeSet<>();
            for (int i = 0; i < keys; i++) {
                String key = "k%04d".formatted(random.nextInt(2_000));
                all.add(key);
                keysByList.get(skewed ? random.nextInt(2) % lists : random.nextInt(lists)).add(key);
            }

            Listing<String> page = gather(keysByList, itemsMax);

            assertThat(page.items().stream().map(Item::key))
                    .as("round %d of seed %d", round, seed)
                    .containsExactlyElementsOf(all.stream().limit(itemsMax).toList());
            assertThat(page.truncated()).isEqualTo(itemsMax > 0 && all.size() > itemsMax);
        }
    }

    @Test
    void needsOneSmallFetchPerListForUniformKeys() {
        Random random = new Random(7);
        List<TreeSet<String>> keysByList =
                IntStream.range(0, 8).mapToObj(_ -> new TreeSet<String>()).toList();
        for (int i = 0; i < 20_000; i++) {
            keysByList.get(random.nextInt(8)).add("k%05d".formatted(i));
        }
        int fetchSize = PageMerger.initialFetchSize(1_000, 8);
        PageMerger<String> gathering =
                new PageMerger<>(
                        keysByList.stream().map(keys -> first(keys, "", fetchSize)).toList(),
                        1_000);

        assertThat(gathering.listsToContinue()).isEmpty();
        assertThat(fetchSize).isBetween(125, 180);
    }

    @Test
    void ordersKeysAsTheirUtf8Bytes() {
        Random random = new Random(11);
        int[] points = {'a', 'b', 0x7F, 0x80, 0xD7FF, 0xE000, 0xFFFD, 0x10000, 0x1F600, 0x10FFFF};
        List<String> keys = new ArrayList<>(List.of(""));
        for (int i = 0; i < 300; i++) {
            int[] key = random.ints(1 + random.nextInt(4), 0, points.length).toArray();
            keys.add(
                    Arrays.stream(key)
                            .collect(
                                    StringBuilder::new,
                                    (text, at) -> text.appendCodePoint(points[at]),
                                    StringBuilder::append)
                            .toString());
        }
        for (String remaining : keys) {
            for (String right : keys) {
                int bytes =
                        Arrays.compareUnsigned(
                                remaining.getBytes(StandardCharsets.UTF_8),
                                right.getBytes(StandardCharsets.UTF_8));
                assertThat(Integer.signum(Listing.compareUtf8(remaining, right)))
                        .as("'%s' and '%s'", remaining, right)
                        .isEqualTo(Integer.signum(bytes));
            }
        }
    }

    private static Listing<String> gather(
            List<? extends NavigableSet<String>> keysByList, int itemsMax) {
        int fetchSize = PageMerger.initialFetchSize(itemsMax, keysByList.size());
        PageMerger<String> gathering =
                new PageMerger<>(
                        keysByList.stream().map(keys -> first(keys, "", fetchSize)).toList(),
                        itemsMax);
        for (List<Integer> pending = gathering.listsToContinue();
                !pending.isEmpty();
                pending = gathering.listsToContinue()) {
            for (int list : pending) {
                gathering.add(
                        list,
                        first(keysByList.get(list), gathering.continuationKey(list), itemsMax));
            }
        }
        return gathering.page();
    }

    private static Listing<String> first(NavigableSet<String> keys, String after, int itemsMax) {
        var remaining = keys.tailSet(after, false);
        return new Listing<>(
                remaining.stream().limit(itemsMax).map(key -> new Item<>(key, null, key)).toList(),
                itemsMax > 0 && remaining.size() > itemsMax);
    }
}
