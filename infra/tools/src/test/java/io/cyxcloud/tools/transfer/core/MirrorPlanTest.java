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
                        new TransferItem("same", 5, 100, ""),
                        new TransferItem("newer there", 5, 101, ""),
                        new TransferItem("older there", 5, 99, ""),
                        new TransferItem("other size", 6, 200, ""),
                        new TransferItem("surplus", 1, 1, ""));
        MirrorPlan plan = MirrorPlan.of(source, target);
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

        assertThat(new TransferItem("key", 5, 1_000, "new")).matches(source::isUpToDateCopy);
        assertThat(new TransferItem("key", 5, 3_600_000, "opaque")).matches(source::isUpToDateCopy);
        assertThat(source.isUpToDateCopy(new TransferItem("key", 5, 1_000, "old"))).isFalse();
        assertThat(source.isUpToDateCopy(new TransferItem("key", 5, 60_000, "old"))).isFalse();
    }

    private static SortedMap<String, TransferItem> items(TransferItem... items) {
        SortedMap<String, TransferItem> byName = new TreeMap<>();
        for (TransferItem item : items) {
            byName.put(item.name(), item);
        }
        return byName;
    }
}
