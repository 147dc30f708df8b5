package io.cyxcloud.server.machine.run;

import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.placement.selection.core.StandardClass;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.process.StartupWatch;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** Waits until the cluster map has all nodes, and enough of them are healthy to write. */
public final class Readiness {

    private Readiness() {}

    /** Throws {@link OperatorException} if the number of healthy nodes stalls. */
    public static void await(CyxConfig config, int nodeCount, StartupWatch startup)
            throws InterruptedException {
        AtomicReference<ClusterMap> map = new AtomicReference<>(ClusterMap.EMPTY);
        EventTail<ClusterMap> tail =
                new EventTail<>(
                        BrokerLink.access(config.kafka()),
                        Topics.CLUSTER_MAP,
                        EventTail.From.BEGINNING);
        try {
            startup.await(() -> {
                tail.drain((_, _, latest) -> map.set(latest));
                int healthy = map.get().healthyCount() + map.get().fullCount();
                int nodesMin = StandardClass.of(map.get()).scheme().writeQuorum();
                if (map.get().nodes().size() < nodeCount) {
                    return Optional.of(
                            "%d of %d nodes have joined"
                                    .formatted(map.get().nodes().size(), nodeCount));
                }
                return healthy >= nodesMin
                        ? Optional.empty()
                        : Optional.of(
                                "%d of %d nodes are healthy, %d are needed"
                                        .formatted(healthy, map.get().nodes().size(), nodesMin));
            });
        } finally {
            tail.closeIdle();
        }
    }
}
