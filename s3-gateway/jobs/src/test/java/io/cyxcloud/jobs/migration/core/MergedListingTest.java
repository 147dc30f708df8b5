package io.cyxcloud.jobs.migration.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.copy.core.ListingPage;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.listing.core.Listing;
import io.cyxcloud.placement.listing.core.ListingPages;
import io.cyxcloud.testkit.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

final class MergedListingTest {
    private static final BucketId BUCKET = new BucketId(new UUID(1, 1));

    @RepeatedTest(20)
    void listsTheSourceExceptForClaimedAndPurgedKeys() {
        long seed = Seeds.next();
        Random random = new Random(seed);
        SortedMap<String, String> source = new TreeMap<>();
        SortedMap<String, String> local = new TreeMap<>();
        SortedMap<String, String> claims = new TreeMap<>();
        SortedMap<String, String> purges = new TreeMap<>();
        SortedMap<String, String> expected = new TreeMap<>();
        for (int i = 0; i < 400; i++) {
            String key = (random.nextBoolean() ? random.nextInt(100) + "/" : "") + i;
            boolean isClaimed = random.nextBoolean();
            if (isClaimed) {
                claims.put(key, "");
            }
            if (random.nextBoolean()) {
                source.put(key, random.nextBoolean() ? "old" : "rewritten");
            }
            if (random.nextBoolean()) {
                purges.put(key, "purge");
            }
            boolean isWithheld = purges.containsKey(key) && "old".equals(source.get(key));
            if (random.nextInt(3) == 0) {
                local.put(key, "new");
            }
            Optional.ofNullable((isClaimed || isWithheld ? local : source).get(key))
                    .ifPresent(etag -> expected.put(key, etag));
        }
        var merged =
                new MergedListing(
                        query -> list(source, query),
                        query -> list(claims, query),
                        query -> list(purges, query),
                        query -> list(local, query));
        var first =
                new ListQuery(
                        BUCKET, "", random.nextBoolean() ? "/" : "", "", 1 + random.nextInt(150));
        ObjectPage page = ObjectPage.EMPTY;
        do {
            ListQuery query = first.page(page.nextStartAfter(), first.keysMax());
            page = merged.page(query);
            assertThat(page).as("seed %d", seed).isEqualTo(list(expected, query));
        } while (page.truncated());
    }

    @Test
    void rejectsASourceThatListsOutOfOrder() {
        var page =
                new ListingPage(
                        Stream.of("d/1", "d.0")
                                .map(key -> new ListedKeyVersion(key, null, false, true, "e", 0, 0))
                                .toList(),
                        Map.of());
        assertThatThrownBy(
                        () -> MergedListing.ofSource(new ListQuery(BUCKET, "", "", "", 10), page))
                .hasMessageContaining("d.0 after d/1");
    }

    /** An object's time is the length of its ETag. */
    private static ObjectPage list(SortedMap<String, String> objects, ListQuery query) {
        List<Listing.Item<ListedObject>> items = new ArrayList<>();
        objects.forEach((key, etag) -> {
            String name = query.startAfterMarker(key);
            if (key.startsWith(query.prefix()) && name.compareTo(query.startAfter()) > 0) {
                items.add(
                        new Listing.Item<>(
                                name,
                                null,
                                name.equals(key)
                                        ? new ListedObject(key, 0, etag, etag.length(), "")
                                        : null));
            }
        });
        return ListingPages.page(
                Listing.merge(List.of(new Listing<>(items, false)), query.keysMax()));
    }
}
