package io.cyxcloud.tools.transfer.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MirrorPlanTest {
    @Test
    void copiesAllThatIsNotKnownToBeTheSame() {
        SortedMap<String, TransferItem> source =
                items(
                        new TransferItem("same", 5, 100, ""),
                        new TransferItem("newer there", 5, 100, ""),
                        new TransferItem("other size", 5, 100, ""),
                        new TransferItem("missing", 7, 100, ""));
        SortedMap<String, TransferItem> target =
                items(
                        new TransferItem("same", 5, 99, "e"),
                        new TransferItem("newer there", 5, 101, "e"),
                        new TransferItem("other size", 6, 200, "e"),
                        new TransferItem("surplus", 1, 1, "e"));
        MirrorPlan plan = MirrorPlan.of(source, target, Set.of("same"), _ -> false);
        assertThat(plan.copies())
                .extracting(TransferItem::name)
                .containsExactly("missing", "newer there", "other size");
        assertThat(plan.surplus()).extracting(TransferItem::name).containsExactly("surplus");
        assertThat(plan.sameCount()).isOne();
        assertThat(plan.copyBytes()).isEqualTo(17);
    }

    private static SortedMap<String, TransferItem> items(TransferItem... items) {
        SortedMap<String, TransferItem> byName = new TreeMap<>();
        for (TransferItem item : items) {
            byName.put(item.name(), item);
        }
        return byName;
    }
}
