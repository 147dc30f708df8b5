package io.cyxcloud.placement.object;

import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Clone;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.placement.api.query.CloneSpace;
import io.cyxcloud.placement.api.query.CloneStatus;
import io.cyxcloud.placement.api.query.MetadataQuery.FindCloneSpace;
import io.cyxcloud.placement.api.query.MetadataQuery.FindClones;
import io.cyxcloud.placement.api.query.MetadataResponse.CloneSpaceResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.ClonesResponse;
import io.cyxcloud.placement.object.CloneTables.Entry;
import io.cyxcloud.placement.row.RetainedRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.Bytes;

/** Describes the snapshots and forks of one partition, a page at a time. */
record CloneReports(Rows rows, ObjectTables tables) {
    private static final int ROWS_MAX = 2_000;

    ClonesResponse clones(FindClones find) {
        List<Clone> found = new ArrayList<>();
        Bytes[] last = {null};
        if (find.source() != null) {
            found.addAll(tables.clones().of(find.source()).clones());
        } else {
            Bytes table = StoreKeys.table('C');
            rows.scan(
                    StoreKeys.resume(table, find.after()),
                    StoreKeys.after(table),
                    (at, row) -> {
                        found.addAll(CloneTables.CLONES.decode(row).clones());
                        if (found.size() >= ROWS_MAX) {
                            last[0] = at;
                        }
                        return last[0] == null;
                    });
        }
        var sweep = new CloneSweep(rows, tables);
        return new ClonesResponse(
                found.stream()
                        .filter(one -> find.name() == null || one.name().equals(find.name()))
                        .map(one ->
                                new CloneStatus(
                                        one, tables.sizes().current(one.id()), sweep.isNeeded(one)))
                        .toList(),
                StoreKeys.cursor(last[0]));
    }

    /** Adds up the versions that one clone reads, and that the source no longer has. */
    CloneSpaceResponse space(FindCloneSpace find) {
        Bytes table = ObjectKeys.ofBucket('e', find.bucket());
        List<Entry> entries = new ArrayList<>();
        // A version whose tags have changed has several entries, so a page ends between two keys.
        rows.scan(
                StoreKeys.resume(table, find.after()),
                StoreKeys.after(table),
                (at, value) -> {
                    Entry entry = Entry.of(at, value);
                    return (entries.size() < ROWS_MAX
                                    || entries.getLast().key().equals(entry.key()))
                            && entries.add(entry);
                });
        Map<VersionId, List<CloneSpace>> readers = new HashMap<>();
        for (Entry entry : entries) {
            RetainedRow object = entry.object();
            if (object != null
                    && !tables.versions().exists(entry.source(), entry.key(), object.origin())) {
                tables.clones()
                        .readers(entry)
                        .forEach(one ->
                                readers.computeIfAbsent(
                                                object.origin().id(), _ -> new ArrayList<>())
                                        .add(new CloneSpace(one.id(), object.sizeBytes())));
            }
        }
        Map<BucketId, Long> sums =
                readers.values().stream()
                        .filter(all -> all.size() == 1)
                        .map(List::getFirst)
                        .collect(
                                Collectors.toMap(CloneSpace::id, CloneSpace::sizeBytes, Long::sum));
        return new CloneSpaceResponse(
                sums.entrySet().stream()
                        .map(sum -> new CloneSpace(sum.getKey(), sum.getValue()))
                        .toList(),
                StoreKeys.cursor(entries.size() < ROWS_MAX ? null : entries.getLast().rowKey()));
    }
}
