package io.cyxcloud.server.roles;

import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.repair.RepairConfig;
import io.cyxcloud.repair.RepairService;
import io.cyxcloud.repair.ThrottleFeed;
import io.cyxcloud.repair.core.RepairBudget;
import io.cyxcloud.repair.core.RepairLimits;
import io.cyxcloud.repair.core.balance.BalanceLimits;
import io.cyxcloud.repair.core.pace.ThrottleLimits;
import io.cyxcloud.repair.core.reencode.ReencodeLimits;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.ResourceBudget;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.context.NetSection;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.runtime.wiring.InterruptedWrites;
import io.cyxcloud.runtime.wiring.PlacedChunkDirectory;
import io.cyxcloud.server.metrics.RepairMeters;
import io.cyxcloud.shardstore.client.ShardClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Starts the repair service. */
final class RepairRole {
    private RepairRole() {}

    private static RepairConfig repairConfig(CyxConfig.Repair config, Path directory) {
        return RepairConfig.of(
                        directory,
                        RepairLimits.of(config.grace().toMillis()),
                        RepairBudget.of(config.inFlightMax()),
                        BalanceLimits.of(
                                BalanceLimits.DEFAULT.skewBegin(),
                                config.rebalanceBytesPerHour().bytes(),
                                config.rebalanceLinkBytesPerHour().bytes()),
                        new ReencodeLimits(
                                config.reencodeAfter().toMillis(),
                                config.reencodeBytesPerHour().bytes(),
                                config.reencodeKeepOld().toMillis()))
                .scaledBy(ResourceBudget.ofProcess().scale());
    }

    /** Returns the throttle that the background work of this process shares. */
    static ThrottleFeed throttle(CyxConfig config, ProcessContext context) {
        ThrottleLimits limits = ThrottleLimits.of(config.repair().throttleFloorPercent() / 100.0);
        return context.shared(ThrottleFeed.class, () -> new ThrottleFeed(context.kafka(), limits));
    }

    static AutoCloseable start(CyxConfig config, ProcessContext context) throws IOException {
        DirectoryTree.createForState(config.machine().repairDir());
        CloseableStack parts = new CloseableStack();
        try {
            ShardClient disks = parts.add(NetSection.client(config, context));
            Metadata metadata = context.metadata(config);
            ChunkDirectory directory = new PlacedChunkDirectory(context.cluster(), metadata);
            RepairService service =
                    parts.add(
                            RepairService.start(
                                    repairConfig(config.repair(), config.machine().repairDir()),
                                    context.kafka(),
                                    context.backgroundLog(),
                                    context::recoveredMs,
                                    directory,
                                    metadata,
                                    context.cluster()::map,
                                    throttle(config, context),
                                    parts.add(
                                            UnreachableDiskReporter.wrap(
                                                    disks, context, RoleKind.REPAIR)),
                                    context.traces()
                                            .ofRepair(
                                                    new RepairMeters(
                                                            parts.add(context.meters())))));
            parts.onAbandon(service::abandon);
            parts.add(
                    InterruptedWrites.start(
                            context.kafka(),
                            context.backgroundLog(),
                            directory,
                            ShardTransport.of(disks)));
            parts.add(
                    context.healthChecks()
                            .register(
                                    RoleKind.REPAIR.command(),
                                    () ->
                                            service.isRunning()
                                                    ? Optional.empty()
                                                    : Optional.of(
                                                            "the repair decider is not running")));
            return parts;
        } catch (IOException | RuntimeException e) {
            parts.close();
            throw e;
        }
    }
}
