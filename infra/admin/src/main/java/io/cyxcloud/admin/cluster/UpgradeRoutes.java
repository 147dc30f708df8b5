package io.cyxcloud.admin.cluster;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.admin.cluster.UpgradeApi.ClusterVersions;
import io.cyxcloud.admin.cluster.UpgradeApi.MemberVersion;
import io.cyxcloud.admin.job.Jobs;
import io.cyxcloud.admin.status.Announcements;
import io.cyxcloud.admin.status.core.RolesFold;
import io.cyxcloud.backup.checkpoint.CheckpointClient;
import io.cyxcloud.events.codec.Announcement;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.RulesRange;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.RosterFile;
import io.cyxcloud.runtime.log.AdminFutures;
import io.cyxcloud.runtime.log.ClusterRules;
import io.cyxcloud.runtime.log.Readers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.config.ConfigResource;

/** Implements {@link UpgradeApi}. Every step of a finalization may be repeated. Blocking. */
record UpgradeRoutes(AdminCluster cluster, KafkaAccess kafka, Admin admin)
        implements AutoCloseable {
    /** No list has the separate roles, so one that has crashed counts for this long. */
    private static final Duration LOOKBACK = Duration.ofMinutes(1);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final String KAFKA_FEATURE = "metadata.version";

    static List<Route<?, ?>> of(AdminCluster cluster) {
        return List.of(
                Route.of(
                        UpgradeApi.VERSIONS,
                        (_, _) -> {
                            try (UpgradeRoutes routes = open(cluster)) {
                                return routes.survey(true);
                            }
                        }),
                Route.of(
                        UpgradeApi.FINALIZE,
                        (caller, request) -> {
                            int seconds =
                                    Objects.requireNonNullElse(request.timeoutSeconds(), 3_600);
                            if (seconds < 0) {
                                throw AdminException.invalid("timeoutSeconds: expected 0 or more");
                            }
                            Jobs.Work work =
                                    progress -> {
                                        try (UpgradeRoutes routes = open(cluster)) {
                                            ClusterVersions done =
                                                    routes.finish(
                                                            Duration.ofSeconds(seconds), progress);
                                            return new Jobs.Outcome(
                                                    "rules version " + done.rules(), done);
                                        }
                                    };
                            return Jobs.of(cluster)
                                    .start(
                                            caller,
                                            UpgradeApi.FINALIZE,
                                            "Finalize the upgrade",
                                            work);
                        }));
    }

    private static UpgradeRoutes open(AdminCluster cluster)
            throws IOException, InterruptedException {
        KafkaAccess kafka = cluster.context().kafka();
        return new UpgradeRoutes(
                cluster, kafka, Admin.create(kafka.with(Map.of("client.id", "cyxcloud-upgrade"))));
    }

    /** Waits for new announcements, because a silent member may have been rolled back. */
    private ClusterVersions survey(boolean withReaders) throws IOException, InterruptedException {
        long sinceMs = System.currentTimeMillis() - LOOKBACK.toMillis();
        var feed =
                new EventFeed(
                        kafka, Map.of(Topics.HEARTBEATS, sinceMs, Topics.ROLE_REPORTS, sinceMs));
        try {
            Announcements earlier = new Announcements();
            feed.drain(earlier);
            Set<String> expected = members(earlier.since(0).keySet());
            Announcements fresh = new Announcements();
            long endNs =
                    System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RolesFold.REPORT_AGE_MS_MAX);
            while (!fresh.since(0).keySet().containsAll(expected)
                    && System.nanoTime() - endNs < 0) {
                Thread.sleep(POLL_INTERVAL);
                feed.drain(fresh);
            }
            Map<String, Announcement> heard = fresh.since(0);
            if (withReaders) {
                heard.putAll(Readers.list(admin));
            }
            expected.addAll(members(heard.keySet()));
            return new ClusterVersions(
                    new ClusterRules(admin).read(),
                    expected.stream()
                            .map(name -> new MemberVersion(name, heard.get(name)))
                            .toList());
        } finally {
            feed.closeIdle();
        }
    }

    /** Adds the registered members. A machine speaks for its disks, which may have failed. */
    private Set<String> members(Set<String> heard) throws IOException, InterruptedException {
        Set<String> names = new TreeSet<>(heard);
        ClusterLog.of(cluster).map().disks().stream()
                .filter(disk -> disk.health() != DiskHealth.OFFLINE)
                .forEach(disk -> names.add(disk.id().value()));
        if (cluster.server().isPresent()) {
            Roster roster = RosterFile.read(cluster.server().get().rosterFile());
            roster.removedNames().forEach(names::remove);
            for (MachineEntry machine : roster.members()) {
                names.add(machine.name());
                machine.disks().forEach(disk -> names.remove(machine.nameOf(disk).toString()));
            }
        }
        return names;
    }

    private ClusterVersions finish(Duration timeout, Jobs.Progress progress)
            throws IOException, InterruptedException {
        long endNs = System.nanoTime() + timeout.toNanos();
        ClusterVersions versions = survey(true);
        if (!versions.obstacles().isEmpty()) {
            throw AdminException.conflict(
                    "cannot finalize: " + String.join("; ", versions.obstacles()));
        }
        int target = versions.target();
        if (versions.rules().oldest() == target) {
            return versions;
        }
        RulesRange both = new RulesRange(versions.rules().oldest(), target);
        ClusterRules.require("the upgrade", both);
        raiseKafka(target, true);
        new ClusterRules(admin).write(both, cluster.config().kafka());
        ClusterRules.adopt(both);
        progress.print(
                "rules version %d has started; a rollback is no longer possible".formatted(target));
        while (!versions.members().stream()
                .map(MemberVersion::software)
                .allMatch(software -> software != null && software.inUse().newest() >= target)) {
            if (System.nanoTime() - endNs >= 0) {
                throw AdminException.unavailable(
                        "not all members have confirmed the new rules. Run 'cyxcloud upgrade --finalize' again");
            }
            versions = survey(false); // Readers write nothing, so they need not confirm.
        }
        raiseKafka(target, false);
        switchIdlePartitions();
        progress.print("writing two checkpoints");
        try (CheckpointClient client = new CheckpointClient(kafka)) {
            var _ =
                    client.request(
                            true,
                            Duration.ofNanos(Math.max(0, endNs - System.nanoTime())),
                            _ -> {},
                            client::status);
        }
        new ClusterRules(admin).write(RulesRange.of(target), cluster.config().kafka());
        return new ClusterVersions(RulesRange.of(target), versions.members());
    }

    /** Pads every input of a replay, so that the checkpoints begin after the last old record. */
    private void switchIdlePartitions() throws IOException, InterruptedException {
        EventLog log = cluster.context().foregroundLog();
        for (Topic<?> topic :
                List.of(
                        Topics.BUCKET_COMMANDS,
                        Topics.IDENTITY_COMMANDS,
                        Topics.OBJECT_COMMANDS,
                        Topics.PLACEMENTS,
                        Topics.SHARD_EVENTS,
                        Topics.STREAM_EVENTS)) {
            for (int partition = 0; partition < log.partitionCount(topic); partition++) {
                try {
                    var _ = log.appendPadding(topic, partition).get();
                } catch (ExecutionException e) {
                    throw new LogUnavailableException(String.valueOf(e.getCause()), e);
                }
            }
        }
    }

    /** Kafka refuses a level that any registered broker lacks. An external Kafka is left alone. */
    private void raiseKafka(int rules, boolean validateOnly) throws InterruptedException {
        short level = RulesRange.kafkaLevel(rules);
        var current =
                AdminFutures.get(admin.describeFeatures().featureMetadata())
                        .finalizedFeatures()
                        .get(KAFKA_FEATURE);
        if (current != null && current.maxVersionLevel() < level && hasBundledBrokers()) {
            var update = new FeatureUpdate(level, FeatureUpdate.UpgradeType.UPGRADE);
            AdminFutures.get(
                    admin.updateFeatures(
                                    Map.of(KAFKA_FEATURE, update),
                                    new UpdateFeaturesOptions().validateOnly(validateOnly))
                            .all());
        }
    }

    private boolean hasBundledBrokers() throws InterruptedException {
        String id = AdminFutures.get(admin.describeCluster().nodes()).iterator().next().idString();
        var broker = new ConfigResource(ConfigResource.Type.BROKER, id);
        return AdminFutures.get(admin.describeConfigs(List.of(broker)).all()).values().stream()
                .flatMap(config -> Stream.ofNullable(config.get("authorizer.class.name")))
                .anyMatch(entry -> String.valueOf(entry.value()).startsWith("io.cyxcloud."));
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
