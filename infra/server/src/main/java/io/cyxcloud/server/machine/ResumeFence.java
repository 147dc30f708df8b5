package io.cyxcloud.server.machine;

import io.cyxcloud.backup.restore.LogWriter;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.integrity.IntegrityEvent;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.IntegrityView;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.kafka.access.PeerPrincipalBuilder;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.log.ForcedQuorum;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.runtime.process.StartupWatch;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;

/**
 * Makes a recovery's fences the first records of a log that was resumed with a loss. Refusing the
 * removed machines is not enough, because a stale roster does not name every writer. Blocking.
 */
final class ResumeFence {
    /** Exists on each disk from before the loss until the fences are in the log. */
    private static final String DUE = "fence-due";

    private ResumeFence() {}

    /** Applies a quorum, after recording that it needs fences if it may lose records. */
    static void force(ForcedQuorum quorum, List<Disk> disks) throws IOException {
        if (quorum.mayLose()) {
            for (Disk disk : disks) {
                DurableFiles.replace(disk.shared().resolve(DUE), "");
            }
        }
        quorum.apply();
    }

    /** Returns whether {@link #appendAndOpenLog} must follow. Call it before the log starts. */
    static boolean closeLogIfDue(MachineFiles files) throws IOException {
        List<Disk> disks = files.disks().healthy();
        if (disks.stream().noneMatch(disk -> Files.exists(disk.shared().resolve(DUE)))) {
            return false;
        }
        Roster roster = files.roster().current();
        MachineEntry self = files.roster().self();
        // If another member votes, the log has been open, and the file is on a disk that was away.
        if (ForcedQuorum.voters(roster, disks).stream()
                .filter(voter -> voter.machine() != self.number())
                .noneMatch(voter ->
                        roster.members().stream()
                                .anyMatch(one -> one.number() == voter.machine()))) {
            PeerPrincipalBuilder.admitOnly(new PeerIdentity(PeerRole.BROKER, self.name()));
        }
        return true;
    }

    static void appendAndOpenLog(MachineFiles files, MachinePlan plan, StartupWatch startup)
            throws IOException, InterruptedException {
        var config = plan.role(PeerRole.BROKER, files.roster().self().name()).load().kafka();
        try (BrokerLink broker = new BrokerLink(config, startup)) {
            var _ = broker.createTopics();
        }
        startup.await(() -> append(BrokerLink.access(config)));
        for (Disk disk : files.disks().healthy()) {
            Files.deleteIfExists(disk.shared().resolve(DUE));
            DurableFiles.sync(disk.shared());
        }
        PeerPrincipalBuilder.admitAll();
    }

    private static Optional<String> append(KafkaAccess kafka) throws InterruptedException {
        try {
            long nowMs = System.currentTimeMillis();
            LogWriter.appendFences(kafka, nowMs);
            // Once this is acknowledged, all earlier records are visible.
            try (var log = new EventLog(kafka, "cyxcloud-resume", EventLog.Limits.LOW_LATENCY)) {
                var _ = log.appendPadding(Topics.LOG_INTEGRITY, 0).get();
                var event =
                        new IntegrityEvent.LogResumed(
                                IntegrityView.read(kafka).generation(), nowMs);
                var _ = log.append(Topics.LOG_INTEGRITY, RecordKeys.ofText("resume"), event).get();
            }
            return Optional.empty();
        } catch (ExecutionException | KafkaException | LogUnavailableException e) {
            return Optional.of("earlier writers cannot be fenced yet: " + e.getMessage());
        }
    }
}
