package io.cyxcloud.placement.server;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.processor.assignment.AssignmentConfigs;
import org.apache.kafka.streams.processor.assignment.ProcessId;
import org.apache.kafka.streams.processor.internals.assignment.ClientState;
import org.apache.kafka.streams.processor.internals.assignment.HighAvailabilityTaskAssignor;
import org.apache.kafka.streams.processor.internals.assignment.RackAwareTaskAssignor;

/**
 * Moves no running task when an instance joins or leaves. A task without an owner goes to its most
 * current copy. A later probing rebalance evens out the load, among open standbys.
 *
 * <p>Kafka Streams creates one instance per rebalance, on the group leader's stream thread.
 */
public final class StandbyFirstAssignor extends HighAvailabilityTaskAssignor {
    /** Less than the interval between probing rebalances. */
    static final Duration SETTLE_TIME = Duration.ofSeconds(30);

    private record Group(Set<String> members, long sinceNs) {}

    private static final ThreadLocal<Group> GROUP =
            ThreadLocal.withInitial(() -> new Group(Set.of(), 0));

    private final LongSupplier nanoTime;

    public StandbyFirstAssignor() {
        this(System::nanoTime);
    }

    StandbyFirstAssignor(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    @Override
    public boolean assign(
            Map<ProcessId, ClientState> clients,
            Set<TaskId> tasks,
            Set<TaskId> statefulTasks,
            RackAwareTaskAssignor racks,
            AssignmentConfigs configs) {
        Set<String> members =
                clients.values().stream()
                        .flatMap(client -> client.taskIdsByPreviousConsumer().keySet().stream())
                        .collect(Collectors.toSet());
        long nowNs = nanoTime.getAsLong();
        if (!members.equals(GROUP.get().members())) {
            GROUP.set(new Group(members, nowNs));
        }
        if (nowNs - GROUP.get().sinceNs() < SETTLE_TIME.toNanos()) {
            // Only a running task, which has a negative lag, still counts as caught up.
            long penalty = configs.acceptableRecoveryLag() + 1;
            for (ClientState client : clients.values()) {
                client.taskLagTotals().replaceAll((_, lag) -> lag < 0 ? lag : lag + penalty);
            }
        }
        return super.assign(clients, tasks, statefulTasks, racks, configs);
    }
}
