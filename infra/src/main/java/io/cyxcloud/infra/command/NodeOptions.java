package io.cyxcloud.infra.command;

import io.cyxcloud.events.node.MembershipCommand.MaintainNode;
import io.cyxcloud.events.node.MembershipCommand.OfOperator;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.infra.OperatorException;
import io.cyxcloud.infra.broker.BrokerLink;
import io.cyxcloud.infra.config.ConfigValue;
import io.cyxcloud.infra.config.CyxConfig;
import java.util.UUID;
import picocli.CommandLine.Mixin;

/**
 * Options and shared logic for node commands, which reach the cluster only through the event log.
 */
final class NodeOptions {
    @Mixin private BrokerOptions broker = new BrokerOptions();

    CyxConfig.Kafka kafka() throws InterruptedException {
        return broker.awaited("node");
    }

    CyxConfig config() throws InterruptedException {
        return broker.awaitedCluster("node");
    }

    /**
 * Executes an admin command.
 * @throws OperatorException if it is rejected or its outcome is unknown
 */
    void done(OfOperator order) throws InterruptedException {
        done(kafka(), order);
    }

    static void done(CyxConfig.Kafka kafka, OfOperator order) throws InterruptedException {
        try (NodeOrders orders = new NodeOrders(BrokerLink.access(kafka))) {
            String refusal = orders.execute(order);
            if (!refusal.isEmpty()) {
                throw new OperatorException(refusal);
            }
        }
    }

    static NodeId node(String name) {
        try {
            return new NodeId(name);
        } catch (IllegalArgumentException e) {
            throw new OperatorException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
 * Parses the length of a maintenance window and returns it in ms.
 */
    static long maintenanceMs(String text) {
        long ms;
        try {
            ms = ConfigValue.duration(text).toMillis();
        } catch (IllegalArgumentException e) {
            throw new OperatorException("invalid duration " + text + ": expected a value such as 30m, 8h or 2d", e);
        }
        if (ms < 1 || ms > MaintainNode.FOR_MS_MAX) {
            throw new OperatorException("invalid maintenance window " + text + ": expected 1s to 7d");
        }
        return ms;
    }

    static CommandId commandId() {
        return new CommandId(UUID.randomUUID());
    }
}
