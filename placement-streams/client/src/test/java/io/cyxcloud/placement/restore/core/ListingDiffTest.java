package io.cyxcloud.placement.restore.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.listing.core.Listing;
import io.cyxcloud.testkit.Seeds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ListingDiffTest {

    private static ListedObject object(String key, long sinceMs) {
        return new ListedObject(key, 1, "etag", sinceMs, "STANDARD", sinceMs, null, null);
    }

    private static List<KeyChange> changes(List<ListedObject> past, List<ListedObject> present) {
        return ListingDiff.of(page(past, "", 10), page(present, "", 10), 10).changes();
    }

    private static ObjectPage page(Collection<ListedObject> all, String after, int keysMax) {
        List<ListedObject> rest =
                all.stream().filter(one -> Listing.compareUtf8(one.key(), after) > 0).toList();
        return rest.size() <= keysMax
                ? new ObjectPage(rest, List.of(), false, "")
                : new ObjectPage(
                        rest.subList(0, keysMax), List.of(), true, rest.get(keysMax - 1).key());
    }

    @Test
    void reportsDeletedOverwrittenAndAddedKeys() {
        ListedObject unchanged = object("b", 100);
        assertThat(
                        changes(
                                List.of(object("a", 1), unchanged, object("c", 2)),
                                List.of(unchanged, object("c", 101), object("d", 102))))
                .containsExactly(
                        new KeyChange("a", object("a", 1), null),
                        new KeyChange("c", object("c", 2), object("c", 101)),
                        new KeyChange("d", null, object("d", 102)));
    }

    @Test
    void emptyListingsHaveNoChanges() {
        assertThat(changes(List.of(), List.of())).isEmpty();
    }

    /** Keys beyond the Basic Multilingual Plane sort by code point, not by char. */
    @Test
    void matchesMapDifferenceForRandomListings() {
        long seed = Seeds.next();
        Random random = new Random(seed);
        for (int round = 0; round < 2_000; round++) {
            Map<String, ListedObject> past = new TreeMap<>(Listing::compareUtf8);
            Map<String, ListedObject> present = new TreeMap<>(Listing::compareUtf8);
            for (int i = random.nextInt(12); i > 0; i--) {
                String key = key(random);
                ListedObject then = object(key, 1 + random.nextInt(100));
                switch (random.nextInt(4)) {
                    case 0 -> past.put(key, then);
                    case 1 -> present.put(key, object(key, 101));
                    case 2 -> {
                        past.put(key, then);
                        present.put(key, object(key, 101));
                    }
                    default -> {
                        past.put(key, then);
                        present.put(key, then);
                    }
                }
            }
            TreeSet<String> keys = new TreeSet<>(Listing::compareUtf8);
            keys.addAll(past.keySet());
            keys.addAll(present.keySet());
            List<KeyChange> expected = new ArrayList<>();
            for (String key : keys) {
                ListedObject then = past.get(key);
                ListedObject now = present.get(key);
                if (then == null || now == null || now.sinceMs() != then.sinceMs()) {
                    expected.add(new KeyChange(key, then, now));
                }
            }
            List<KeyChange> found = new ArrayList<>();
            int scannedCount = 0;
            for (String after = ""; after != null; ) {
                ListingDiff diff =
                        ListingDiff.of(
                                page(past.values(), after, random.nextInt(1, 9)),
                                page(present.values(), after, random.nextInt(1, 9)),
                                random.nextInt(1, 9));
                found.addAll(diff.changes());
                scannedCount += diff.scannedCount();
                after = diff.next();
            }
            assertThat(found).as("-Dseed=%d, round %d", seed, round).isEqualTo(expected);
            assertThat(scannedCount).isEqualTo(keys.size());
        }
    }

    private static String key(Random random) {
        String[] letters = {"a", "b", "/", "\u00e9", "\uffee", "\ud83d\ude00"};
        StringBuilder key = new StringBuilder("k");
        for (int i = random.nextInt(3); i >= 0; i--) {
            key.append(letters[random.nextInt(letters.length)]);
        }
        return key.toString();
    }
}
