package io.cyxcloud.tools.salvage;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.ingest.core.ChunkPlan;
import io.cyxcloud.runtime.scratch.Scratch;
import io.cyxcloud.runtime.scratch.ScratchTable;
import io.cyxcloud.tools.salvage.core.Candidate;
import io.cyxcloud.tools.salvage.core.FoundVersion;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;

/** The selected versions, in the order in which they are cheapest to read. Not thread-safe. */
final class SalvagePlan {
    /** A pack with fewer entries is read entry by entry. */
    private static final int PACK_ENTRIES_MIN = 16;

    private final Salvage.Selection selection;
    private final ScratchTable<FoundVersion> byPack;
    private final ScratchTable<FoundVersion> byObject;
    private final SortedSet<String> buckets = new TreeSet<>();

    /** The newest version of the current key in each bucket. */
    private final Map<String, Candidate> newest = new TreeMap<>();

    private String key = "";
    private long objectCount;
    private long versionCount;

    SalvagePlan(
            Candidates found,
            Salvage.Selection selection,
            Scratch scratch,
            Consumer<String> progress) {
        this.selection = selection;
        this.byPack = scratch.table(Candidates.VERSION);
        this.byObject = scratch.table(Candidates.VERSION);
        found.forEachVersion(progress, this::select);
        finishKey();
    }

    private void select(Candidate one) {
        StreamOrigin origin = one.version().origin();
        if (!origin.key().equals(key)) {
            finishKey();
            key = origin.key();
        }
        if (selection.buckets().isEmpty() || selection.buckets().contains(origin.bucket())) {
            newest.merge(origin.bucket(), one, BinaryOperator.maxBy(Candidate.OLDEST_FIRST));
            if (selection.allVersions()) {
                add(one);
            }
        }
    }

    private void finishKey() {
        objectCount += newest.size();
        buckets.addAll(newest.keySet());
        if (!selection.allVersions()) {
            newest.values().forEach(this::add);
        }
        newest.clear();
    }

    @SuppressWarnings("EnumOrdinal") // The order of OLDEST_FIRST.
    private void add(Candidate one) {
        FoundVersion version = one.version();
        versionCount++;
        if (!selection.allVersions()
                && version.body() instanceof ObjectBody.Packed body
                && body.lengthBytes() <= ChunkPlan.SEGMENT_BYTES
                && body.shape().entryCount() >= PACK_ENTRIES_MIN) {
            byPack.put(version, body.pack().value(), one.number());
        } else {
            byObject.put(
                    version,
                    version.toString(),
                    version.timestampMs(),
                    one.source().ordinal(),
                    one.number());
        }
    }

    /** Returns the versions of one segment that can be restored in any order, grouped by pack. */
    Iterable<ScratchTable<FoundVersion>> packs() {
        return byPack.groups(one -> ((ObjectBody.Packed) one.body()).pack().value());
    }

    /** Returns all other versions, grouped by object and oldest first. */
    Iterable<ScratchTable<FoundVersion>> objects() {
        return byObject.groups(FoundVersion::toString);
    }

    Set<String> buckets() {
        return buckets;
    }

    long objectCount() {
        return objectCount;
    }

    long versionCount() {
        return versionCount;
    }
}
