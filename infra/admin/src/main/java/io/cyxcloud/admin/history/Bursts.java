package io.cyxcloud.admin.history;

import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.RequestOrigin;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Groups the writes and deletions below a prefix by principal and time. Not thread-safe. */
final class Bursts {
    /** A longer pause ends a burst. The History page joins pages by the same rule. */
    static final long GAP_MS_MAX = 2_000;

    private record Kind(String principal, boolean deletion) {}

    private final BucketId bucket;
    private final String prefix;
    private final Predicate<String> isPrincipalShown;
    private final List<HistoryApi.Burst> changes = new ArrayList<>();

    Bursts(BucketId bucket, String prefix, Predicate<String> isPrincipalShown) {
        this.bucket = bucket;
        this.prefix = prefix;
        this.isPrincipalShown = isPrincipalShown;
    }

    /** Takes events in any order, with their times in Unix ms. */
    void add(ObjectEvent event, long atMs) {
        boolean deletion =
                event instanceof ObjectEvent.ObjectDeleted
                        || event instanceof ObjectEvent.DeleteMarkerCreated;
        if ((deletion || event instanceof ObjectEvent.ObjectCommitted)
                && event instanceof ObjectEvent.OfKey change
                && change.bucket().equals(bucket)
                && !change.origin().equals(RequestOrigin.CLONES)
                && change.key().startsWith(prefix)) {
            String principal = change.origin().principal();
            changes.add(
                    new HistoryApi.Burst(
                            atMs,
                            atMs,
                            isPrincipalShown.test(principal) ? principal : "",
                            deletion,
                            1,
                            change.key()));
        }
    }

    List<HistoryApi.Burst> newestFirst() {
        changes.sort(Comparator.comparingLong(HistoryApi.Burst::firstMs));
        List<HistoryApi.Burst> bursts = new ArrayList<>();
        Map<Kind, Integer> latestIndexes = new HashMap<>();
        for (HistoryApi.Burst change : changes) {
            Kind kind = new Kind(change.principal(), change.deletion());
            Integer index = latestIndexes.get(kind);
            if (index == null || change.firstMs() - bursts.get(index).lastMs() > GAP_MS_MAX) {
                latestIndexes.put(kind, bursts.size());
                bursts.add(change);
            } else {
                HistoryApi.Burst open = bursts.get(index);
                bursts.set(
                        index,
                        new HistoryApi.Burst(
                                open.firstMs(),
                                change.lastMs(),
                                kind.principal(),
                                kind.deletion(),
                                open.count() + 1,
                                open.firstKey()));
            }
        }
        return bursts.reversed();
    }
}
