package io.cyxcloud.cli.nodes;

import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.events.node.MembershipCommand.AdminCommand;
import io.cyxcloud.events.node.MembershipCommand.StartMaintenance;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.config.ConfigValue;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.error.OperatorException;
import java.util.UUID;
import picocli.CommandLine.Mixin;

/**
 * Options and shared logic for node commands, which reach the cluster only through the event log.
 */
final class NodeOptions {
    @Mixin private BrokerOptions broker = new BrokerOptions();

    CyxConfig.Kafka kafka() throws InterruptedException {
        return broker.awaitKafka("node");
    }

    CyxConfig config() throws InterruptedException {
        return broker.awaitCluster("node");
    }

    /**
     * Executes an admin command.
     *
     * @throws OperatorException if it is rejected or its outcome is unknown
     */
    void execute(AdminCommand command) throws InterruptedException {
        execute(kafka(), command);
    }

    static void execute(CyxConfig.Kafka kafka, AdminCommand command) throws InterruptedException {
        try (NodeAdminClient orders = new NodeAdminClient(BrokerLink.access(kafka))) {
            String rejection = orders.execute(command);
            if (!rejection.isEmpty()) {
                throw new OperatorException(rejection);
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

    /** Parses the length of a maintenance window and returns it in ms. */
    static long maintenanceMs(String text) {
        long ms;
        try {
            ms = ConfigValue.duration(text).toMillis();
        } catch (IllegalArgumentException e) {
            throw new OperatorException(
                    "invalid duration " + text + ": expected a value such as 30m, 8h or 2d", e);
        }
        if (ms < 1 || ms > StartMaintenance.DURATION_MS_MAX) {
            throw new OperatorException(
                    "invalid maintenance window " + text + ": expected 1s to 7d");
        }
        return ms;
    }

    static CommandId commandId() {
        return new CommandId(UUID.randomUUID());
    }
}
