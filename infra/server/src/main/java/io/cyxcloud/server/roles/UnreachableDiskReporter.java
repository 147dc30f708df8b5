package io.cyxcloud.server.roles;

import io.cyxcloud.events.disk.MembershipCommand.ReportUnreachable;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.ingest.shards.WatchedTransport;
import io.cyxcloud.placement.client.ClusterView;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.metrics.HealthChecks;
import io.cyxcloud.shardstore.client.ShardClient;
import java.time.Duration;

/**
 * Wraps the shard transport of a gateway or repair process so that it reports unreachable disks to
 * membership.
 */
final class UnreachableDiskReporter {
    private static final Duration PERIOD = Duration.ofSeconds(1);

    /**
     * With this timeout, a disk that does not respond is marked unreachable within 9 s even though
     * its heartbeats arrive.
     */
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(2);

    private UnreachableDiskReporter() {}

    /** Wraps a client. The caller keeps ownership of the client. */
    static WatchedTransport wrap(ShardClient client, ProcessContext context, RoleKind role) {
        String reporter = role.processName();
        ClusterView cluster = context.cluster();
        EventLog log = context.backgroundLog();
        return new WatchedTransport(
                ShardTransport.of(client),
                disk -> {
                    // Membership already knows about disks whose heartbeats have stopped.
                    boolean shouldReport =
                            cluster.map()
                                    .disk(disk)
                                    .filter(n -> n.health().isResponsive())
                                    .isPresent();
                    // An excluded machine would take the disks of the majority out of service.
                    if (shouldReport
                            && context.healthChecks().problemNow(HealthChecks.NETWORK).isEmpty()) {
                        report(log, disk, reporter);
                    }
                    return shouldReport;
                },
                PERIOD,
                SILENCE_TIMEOUT);
    }

    private static void report(EventLog log, DiskId disk, String reporter) {
        var _ =
                log.append(
                        Topics.MEMBERSHIP_COMMANDS,
                        RecordKeys.ofText(disk.value()),
                        new ReportUnreachable(disk, reporter, System.currentTimeMillis()));
    }
}
