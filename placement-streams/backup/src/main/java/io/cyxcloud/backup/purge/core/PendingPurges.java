package io.cyxcloud.backup.purge.core;

import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.integrity.AlertKind;
import io.cyxcloud.events.purge.PurgeState;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.placement.api.query.MetadataResponse.PurgesResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A summary of the purges whose data may still be on a disk.
 *
 * @param ageMs the age of the oldest; 0 if there is none
 * @param deadlineMs the age at which a purge is overdue
 * @param waitingFor what the running purge pass waits for; empty if none is running
 * @param instances the metadata instances that every purge pass waits for, as {@link
 *     InstanceNames#shown}
 */
public record PendingPurges(
        long count, long ageMs, long deadlineMs, String waitingFor, List<String> instances) {
    /** The {@link #cause} between the request for a purge and its beginning. */
    public static final String NOT_BEGUN =
            "the purge to begin (it needs log.checkpoints=true, the default)";

    public PendingPurges {
        instances = List.copyOf(instances);
    }

    /**
     * Summarizes the responses of all object partitions.
     *
     * @param deadlineMs applies unless a metadata instance has reported its own
     * @param nowMs the wall clock, Unix ms; log time stands still on an idle partition
     */
    public static PendingPurges of(
            List<PurgesResponse> partitions, PurgeState state, long deadlineMs, long nowMs) {
        long count = 0;
        long ageMs = 0;
        for (PurgesResponse partition : partitions) {
            count += partition.count();
            if (!partition.oldest().isEmpty()) {
                long atMs = partition.oldest().getFirst().atMs();
                // After the clock was set back, the age is unknown, so the purge must not wait.
                ageMs = Math.max(ageMs, Math.abs(Math.max(nowMs, partition.logMs()) - atMs));
            }
        }
        return new PendingPurges(
                count,
                ageMs,
                state.instances().isEmpty() ? deadlineMs : state.instances().getLast().deadlineMs(),
                state.waitingFor(),
                state.instances().stream()
                        .map(one -> InstanceNames.shown(one.name()))
                        .sorted()
                        .toList());
    }

    /**
     * Returns the time until a purge pass begins, in ms. Later purges can join it during the first
     * half of the deadline, and it has the second half to finish.
     */
    public long dueInMs() {
        return Math.max(0, deadlineMs / 2 - ageMs);
    }

    public boolean isDue() {
        return count > 0 && dueInMs() == 0;
    }

    /** Describes what the purges are waiting for, to follow the words "waiting for". */
    public String cause() {
        if (!waitingFor.isEmpty()) {
            return waitingFor;
        }
        return count == 0 || isDue()
                ? NOT_BEGUN
                : "the next pass, in %d min".formatted(Math.ceilDiv(dueInMs(), 60_000));
    }

    /** Returns the removed machines that have not deleted their metadata, and so block purges. */
    public List<String> removedMachines(ClusterMap map) {
        Map<String, Boolean> isRemoved =
                map.disks().stream()
                        .collect(
                                Collectors.toMap(
                                        disk -> disk.location().machine(),
                                        disk -> disk.hasAdminState(AdminStateKind.REMOVED),
                                        Boolean::logicalAnd));
        return instances.stream().filter(name -> isRemoved.getOrDefault(name, false)).toList();
    }

    public Optional<Alert> alert() {
        return count == 0 || ageMs <= deadlineMs
                ? Optional.empty()
                : Optional.of(
                        new Alert(
                                AlertKind.PURGE_OVERDUE,
                                false,
                                "a purge has missed history.purgeDeadline; it is waiting for "
                                        + cause()));
    }
}
