package io.cyxcloud.e2e.linearizability;

import io.cyxcloud.placement.server.PlacementService;
import io.cyxcloud.runtime.config.ResourceBudget;
import io.cyxcloud.server.roles.RoleKind;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.SeparateRoles;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.common.GroupState;
import org.awaitility.Awaitility;

/** Observes the consumer group of a cluster's metadata instances through its coordinator. */
final class PlacementGroup implements AutoCloseable {
    /** Much shorter than the heartbeat interval, within which a rebalance can finish. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** Timeout of one poll. The next poll goes to another broker. */
    private static final int POLL_TIMEOUT_MS = 2_000;

    private final List<String> brokers;
    private final int threadsEach;
    private final Duration waitMax;
    private final Admin admin;

    PlacementGroup(SeparateRoles cluster, Duration waitMax) {
        this.waitMax = waitMax;
        brokers = cluster.names(RoleKind.BROKER);
        threadsEach =
                ResourceBudget.ofProcess()
                        .streamThreads(cluster.configuration(PeerRole.METADATA).load().metadata());
        admin =
                Admin.create(
                        cluster.kafka()
                                .with(
                                        Map.of(
                                                "request.timeout.ms",
                                                POLL_TIMEOUT_MS,
                                                "metadata.max.age.ms",
                                                POLL_TIMEOUT_MS)));
    }

    /** Waits until the group is stable and has all threads of the given number of instances. */
    void awaitStable(int instances) {
        var _ =
                await(
                        "a stable group of " + instances + " instances",
                        group ->
                                group.groupState() == GroupState.STABLE
                                        && group.members().size() == instances * threadsEach);
    }

    /** Waits until the group is rebalancing and returns the coordinator's broker name. */
    String awaitRebalance() {
        ConsumerGroupDescription joining =
                await("a rebalance", group -> group.groupState() == GroupState.PREPARING_REBALANCE);
        return brokers.get(joining.coordinator().id() - 1);
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }

    private ConsumerGroupDescription await(
            String description, Predicate<ConsumerGroupDescription> condition) {
        return Awaitility.await(description)
                .atMost(waitMax)
                .pollInterval(POLL_INTERVAL)
                .ignoreException(ExecutionException.class)
                .until(this::describe, condition);
    }

    private ConsumerGroupDescription describe() throws ExecutionException, InterruptedException {
        return admin.describeConsumerGroups(
                        List.of(PlacementService.APPLICATION_ID),
                        new DescribeConsumerGroupsOptions().timeoutMs(POLL_TIMEOUT_MS))
                .all()
                .get()
                .values()
                .iterator()
                .next();
    }
}
