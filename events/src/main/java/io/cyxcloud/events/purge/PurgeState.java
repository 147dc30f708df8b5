package io.cyxcloud.events.purge;

import io.cyxcloud.events.purge.PurgeEvent.DisksSearched;
import io.cyxcloud.events.purge.PurgeEvent.InstanceForgotten;
import io.cyxcloud.events.purge.PurgeEvent.InstanceReported;
import io.cyxcloud.events.purge.PurgeEvent.LostWritesForgotten;
import io.cyxcloud.events.purge.PurgeEvent.PurgeFinished;
import io.cyxcloud.events.purge.PurgeEvent.PurgeRequested;
import io.cyxcloud.events.purge.PurgeEvent.PurgeWaiting;
import io.cyxcloud.events.purge.PurgeEvent.StorePurgeRequested;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The fold of {@code cyx.purges}. Offsets are of that topic, and -1 means none. Immutable.
 *
 * @param requestOffset the latest {@link PurgeRequested}
 * @param finishedOffset the latest request that a complete purge began after
 * @param storeRequestOffset the latest {@link StorePurgeRequested}
 * @param waitingFor what the running purge waits for; empty if none is running
 * @param instances the metadata instances that have state on a disk, latest report last
 * @param forgottenOffset the latest {@link LostWritesForgotten}
 * @param searchedLog of the latest {@link DisksSearched}; empty if there is none
 */
public record PurgeState(
        long requestOffset,
        long finishedOffset,
        long storeRequestOffset,
        String waitingFor,
        List<InstanceReported> instances,
        long forgottenOffset,
        String searchedLog) {
    public static final PurgeState INITIAL = new PurgeState(-1, -1, -1, "", List.of(), -1, "");

    public PurgeState {
        instances = List.copyOf(instances);
    }

    public PurgeState apply(long offset, PurgeEvent event) {
        return new PurgeState(
                event instanceof PurgeRequested ? offset : requestOffset,
                event instanceof PurgeFinished finished
                        ? Math.max(finishedOffset, finished.requestOffset())
                        : finishedOffset,
                switch (event) {
                    case StorePurgeRequested _ -> offset;
                    // The request may have left the topic while an instance still owes it.
                    case InstanceReported report ->
                            Math.max(storeRequestOffset, report.purgedOffset());
                    default -> storeRequestOffset;
                },
                switch (event) {
                    case PurgeWaiting waiting -> waiting.waitingFor();
                    case PurgeFinished _ -> "";
                    default -> waitingFor;
                },
                instancesAfter(event),
                event instanceof LostWritesForgotten ? offset : forgottenOffset,
                event instanceof DisksSearched searched ? searched.log() : searchedLog);
    }

    /** Returns whether an operator's request is still open. */
    public boolean isRequested() {
        return requestOffset > finishedOffset;
    }

    /** Returns the instances that have not carried out a store purge request. */
    public List<InstanceReported> unpurged(long offset) {
        return instances.stream()
                .filter(one -> one.purgedOffset() < offset)
                .sorted(Comparator.comparing(InstanceReported::name))
                .toList();
    }

    /**
     * A report replaces that of the same directory under another name, and that of a directory
     * which the instance no longer has.
     */
    private List<InstanceReported> instancesAfter(PurgeEvent event) {
        List<InstanceReported> after = new ArrayList<>(instances);
        if (event instanceof InstanceForgotten forgotten) {
            after.removeIf(one -> one.name().equals(forgotten.name()));
        } else if (event instanceof InstanceReported report) {
            after.removeIf(one -> one.isSameAs(report.name(), report.directoryId()));
            after.add(report);
        }
        return after;
    }
}
