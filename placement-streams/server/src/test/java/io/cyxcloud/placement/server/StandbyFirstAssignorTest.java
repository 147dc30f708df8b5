package io.cyxcloud.placement.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.processor.assignment.AssignmentConfigs;
import org.apache.kafka.streams.processor.assignment.ProcessId;
import org.apache.kafka.streams.processor.internals.Task;
import org.apache.kafka.streams.processor.internals.assignment.ClientState;
import org.apache.kafka.streams.processor.internals.assignment.RackAwareTaskAssignor;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StandbyFirstAssignorTest {
    private static final long END_OFFSET = 100;
    private static final Set<TaskId> TASKS =
            IntStream.range(0, 12).mapToObj(i -> new TaskId(0, i)).collect(Collectors.toSet());
    private static final AssignmentConfigs CONFIGS =
            new AssignmentConfigs(10_000L, 4, 1, 60_000L, List.of());

    private Map<ProcessId, ClientState> group = Map.of();
    private long nowNs;

    @ParameterizedTest
    @ValueSource(strings = {"123", "132", "213", "231", "312", "321"})
    void aRollingRestartMovesOnlyTheStoppedInstancesTasksAndEndsBalanced(String order) {
        List<ProcessId> all = order.chars().mapToObj(id -> new ProcessId(new UUID(0, id))).toList();
        var _ = rebalance(all);
        for (ProcessId stopped : all) {
            Map<ProcessId, ClientState> before = group;
            var _ = rebalance(all.stream().filter(one -> !one.equals(stopped)).toList());
            assertThat(rebalance(all)).as("a probing rebalance follows").isTrue();
            group.forEach((id, now) -> {
                ClientState old = id.equals(stopped) ? new ClientState() : stateOf(before, id);
                assertThat(old.activeTasks()).isSubsetOf(now.activeTasks());
                assertThat(now.activeTasks())
                        .allMatch(task ->
                                old.activeTasks().contains(task)
                                        || old.standbyTasks().contains(task));
            });
        }
        nowNs += StandbyFirstAssignor.SETTLE_TIME.toNanos();
        assertThat(rebalance(all)).isFalse();
        assertThat(group.values()).map(ClientState::activeTaskCount).containsOnly(4);
    }

    private boolean rebalance(List<ProcessId> members) {
        Map<ProcessId, ClientState> next = new HashMap<>();
        for (ProcessId id : members) {
            Map<TaskId, Long> offsets = new HashMap<>();
            stateOf(group, id).activeTasks().forEach(task -> offsets.put(task, Task.LATEST_OFFSET));
            stateOf(group, id).standbyTasks().forEach(task -> offsets.put(task, END_OFFSET - 1));
            ClientState client = new ClientState(id, Map.of());
            client.incrementCapacity();
            client.addPreviousTasksAndOffsetSums(id.toString(), offsets);
            client.initializePrevTasks(Map.of(), false);
            client.computeTaskLags(
                    id, TASKS.stream().collect(Collectors.toMap(task -> task, _ -> END_OFFSET)));
            next.put(id, client);
        }
        group = next;
        var racks =
                new RackAwareTaskAssignor(
                        Cluster.empty(),
                        Map.of(),
                        Map.of(),
                        Map.of(),
                        Map.of(),
                        null,
                        CONFIGS,
                        Time.SYSTEM);
        return new StandbyFirstAssignor(() -> nowNs).assign(next, TASKS, TASKS, racks, CONFIGS);
    }

    private static ClientState stateOf(Map<ProcessId, ClientState> states, ProcessId id) {
        return states.getOrDefault(id, new ClientState());
    }
}
