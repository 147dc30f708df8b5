package io.cyxcloud.tools.transfer.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MirrorPlanTest {
    @Test
    void copiesMissingResizedAndOlderItems() {
        SortedMap<String, TransferItem> source =
                items(
                        new TransferItem("same", 5, 100, ""),
                        new TransferItem("newer there", 5, 100, ""),
                        new TransferItem("older there", 5, 100, ""),
                        new TransferItem("other size", 5, 100, ""),
                        new TransferItem("missing", 7, 100, ""));
        SortedMap<String, TransferItem> target =
                items(
                        new TransferItem("same", 5, 100, "e"),
                        new TransferItem("newer there", 5, 101, "e"),
                        new TransferItem("older there", 5, 99, "e"),
                        new TransferItem("other size", 6, 200, "e"),
                        new TransferItem("surplus", 1, 1, "e"));
        MirrorPlan plan = MirrorPlan.of(source, target, 0);
        assertThat(plan.copies())
                .extracting(TransferItem::name)
                .containsExactly("missing", "older there", "other size");
        assertThat(plan.surplus()).extracting(TransferItem::name).containsExactly("surplus");
        assertThat(plan.sameCount()).isEqualTo(2);
        assertThat(plan.copyBytes()).isEqualTo(17);
    }

    @Test
    void anotherEtagIsTrustedOnlyLongAfterTheSourceChanged() {
        TransferItem source = new TransferItem("key", 5, 1_000, "new");

        assertThat(isCurrent(source, 1_000, "new", 0)).isTrue();
        assertThat(isCurrent(source, 3_600_000, "opaque", 0)).isTrue();
        assertThat(isCurrent(source, 1_000, "old", 0)).isFalse();
        assertThat(isCurrent(source, 60_000, "old", 0)).isFalse();
    }

    @Test
    void anObjectMustBeNewerThanItsFileByTheLeadOfItsClock() {
        TransferItem file = new TransferItem("key", 5, 1_000, "");

        assertThat(isCurrent(file, 60_000, "e", 60_000)).isFalse();
        assertThat(isCurrent(file, 61_000, "e", 60_000)).isTrue();
        assertThat(isCurrent(file, 1_000, "e", 60_000)).as("it was downloaded").isTrue();
    }

    @Test
    void aFileMustHaveTheTimeOfItsObject() {
        TransferItem object = new TransferItem("key", 5, 1_000, "e");

        assertThat(isCurrent(object, 1_000, "", 0)).isTrue();
        assertThat(isCurrent(object, 2_000, "", 0)).isFalse();
    }

    private static boolean isCurrent(TransferItem source, long copyMs, String etag, long leadMs) {
        return source.isUpToDateCopy(new TransferItem("key", 5, copyMs, etag), leadMs);
    }

    private static SortedMap<String, TransferItem> items(TransferItem... items) {
        SortedMap<String, TransferItem> byName = new TreeMap<>();
        for (TransferItem item : items) {
            byName.put(item.name(), item);
        }
        return byName;
    }
}
