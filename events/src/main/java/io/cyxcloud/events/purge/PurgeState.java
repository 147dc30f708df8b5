package io.cyxcloud.events.purge;

import io.cyxcloud.events.purge.PurgeEvent.DisksSearched;
import io.cyxcloud.events.purge.PurgeEvent.InstanceForgotten;
import io.cyxcloud.events.purge.PurgeEvent.InstanceReported;
import io.cyxcloud.events.purge.PurgeEvent.LostWritesForgotten;
import io.cyxcloud.events.purge.PurgeEvent.PurgeFinished;
import io.cyxcloud.events.purge.PurgeEvent.PurgeRequested;
import io.cyxcloud.events.purge.PurgeEvent.PurgeWaiting;
import io.cyxcloud.events.purge.PurgeEvent.StorePurgeRequested;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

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
        return switch (event) {
            case PurgeRequested _ ->
                    new PurgeState(
                            offset,
                            finishedOffset,
                            storeRequestOffset,
                            waitingFor,
                            instances,
                            forgottenOffset,
                            searchedLog);
            case PurgeWaiting waiting ->
                    new PurgeState(
                            requestOffset,
                            finishedOffset,
                            storeRequestOffset,
                            waiting.waitingFor(),
                            instances,
                            forgottenOffset,
                            searchedLog);
            case StorePurgeRequested _ ->
                    new PurgeState(
                            requestOffset,
                            finishedOffset,
                            offset,
                            waitingFor,
                            instances,
                            forgottenOffset,
                            searchedLog);
            case PurgeFinished finished ->
                    new PurgeState(
                            requestOffset,
                            Math.max(finishedOffset, finished.requestOffset()),
                            storeRequestOffset,
                            "",
                            instances,
                            forgottenOffset,
                            searchedLog);
            case LostWritesForgotten _ ->
                    new PurgeState(
                            requestOffset,
                            finishedOffset,
                            storeRequestOffset,
                            waitingFor,
                            instances,
                            offset,
                            searchedLog);
            case DisksSearched searched ->
                    new PurgeState(
                            requestOffset,
                            finishedOffset,
                            storeRequestOffset,
                            waitingFor,
                            instances,
                            forgottenOffset,
                            searched.log());
            case InstanceReported report -> reported(report);
            case InstanceForgotten forgotten ->
                    new PurgeState(
                            requestOffset,
                            finishedOffset,
                            storeRequestOffset,
                            waitingFor,
                            instances.stream()
                                    .filter(one -> !one.name().equals(forgotten.name()))
                                    .toList(),
                            forgottenOffset,
                            searchedLog);
        };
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
    private PurgeState reported(InstanceReported report) {
        // The request may have left the topic while an instance that was down still owes it.
        return new PurgeState(
                requestOffset,
                finishedOffset,
                Math.max(storeRequestOffset, report.purgedOffset()),
                waitingFor,
                Stream.concat(
                                instances.stream()
                                        .filter(one ->
                                                !one.isSameAs(report.name(), report.directoryId())),
                                Stream.of(report))
                        .toList(),
                forgottenOffset,
                searchedLog);
    }
}
