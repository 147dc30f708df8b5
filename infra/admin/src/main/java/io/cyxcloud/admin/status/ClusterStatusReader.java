package io.cyxcloud.admin.status;

import static io.cyxcloud.admin.status.StatusSource.await;

import io.cyxcloud.admin.quarantine.QuarantineLog;
import io.cyxcloud.admin.status.StatusSource.Connection;
import io.cyxcloud.admin.status.core.Backlog;
import io.cyxcloud.admin.status.core.BacklogsFold;
import io.cyxcloud.admin.status.core.ClusterStatus;
import io.cyxcloud.admin.status.core.DiskSpace;
import io.cyxcloud.admin.status.core.DiskStatus;
import io.cyxcloud.admin.status.core.DisksFold;
import io.cyxcloud.admin.status.core.HealthVerdict;
import io.cyxcloud.admin.status.core.LogRates;
import io.cyxcloud.admin.status.core.LogRedundancy;
import io.cyxcloud.admin.status.core.RedundancySummary;
import io.cyxcloud.admin.status.core.RepairInFlight;
import io.cyxcloud.admin.status.core.RepairsFold;
import io.cyxcloud.admin.status.core.RolesFold;
import io.cyxcloud.admin.status.core.StoredTotals;
import io.cyxcloud.backup.checkpoint.CheckpointClient;
import io.cyxcloud.backup.growth.core.CountMismatch;
import io.cyxcloud.backup.purge.core.PendingPurges;
import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.disk.MembershipCommand;
import io.cyxcloud.events.disk.RoleReport;
import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.integrity.IntegrityEvent;
import io.cyxcloud.events.integrity.IntegrityState;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RecordRates;
import io.cyxcloud.events.purge.PurgeEvent;
import io.cyxcloud.events.purge.PurgeState;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.RepairEvent;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.jobs.replication.Trouble;
import io.cyxcloud.machine.core.KeyProtection;
import io.cyxcloud.machine.disk.RosterFile;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.machine.log.BrokerDisks;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.row.LayoutRow;
import io.cyxcloud.placement.client.PurgeClient;
import io.cyxcloud.placement.client.StateCounts;
import io.cyxcloud.placement.selection.core.StoredSchemes;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.log.BrokerLink;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/**
 * Reads the status of a cluster from outside. Disks and repairs are folded from the last minutes of
 * the log, and rates come from offsets. The metadata service counts chunks and objects, because
 * chunk health depends on the entire log. Memory grows with disks and in-flight repairs only, and
 * no state needs to survive a restart. The parts are read concurrently, and those that are late are
 * reported as unknown. Thread-safe.
 */
public final class ClusterStatusReader implements AutoCloseable {
    /** How long a request for the status waits. A command has 5 s, including its own start. */
    public static final Duration RESPONSE_TIME = Duration.ofSeconds(3);

    /** How long a running process waits when nobody waits for it. */
    public static final Duration PATIENCE = Duration.ofSeconds(10);

    /** The oldest chunk count that stands in for one that waits for a busy fold. */
    private static final long COUNT_AGE_MS_MAX = 600_000;

    /** Ten heartbeats. A disk that is silent for longer is shown with its cluster map data only. */
    private static final Duration HEARTBEAT_LOOKBACK = Duration.ofSeconds(10);

    /** After a start, disks normally confirm their shards and roles report within this time. */
    private static final Duration CONFIRMATION_WAIT = RoleReport.PERIOD.plusMillis(500);

    private static final Duration CONFIRMATION_POLL = Duration.ofMillis(100);

    /** The duration of a repair lease. */
    private static final Duration REPAIR_LOOKBACK = Duration.ofMinutes(5);

    private static final Duration RATE_WINDOW = Duration.ofSeconds(10);

    /** Backlogs do not affect the verdict, so they delay it no longer than this. */
    private static final Duration BACKLOG_WAIT = Duration.ofMillis(500);

    /** The chunks are counted even if the first object partition does not respond. */
    private static final Duration LAYOUT_WAIT = Duration.ofMillis(500);

    /** The clients, and the brokers' partition count when they were opened. */
    private record Metadata(StateCounts counts, PurgeClient purgeClient, int partitionCount) {}

    private record Brokers(LogRedundancy replicas, Optional<CountMismatch> mismatch) {}

    private record Folded(
            List<RepairInFlight> repairs,
            long rebuilt,
            long failed,
            IntegrityState integrity,
            PurgeState purges,
            HealthVerdict roles,
            String upgrade) {
        static final Folded NONE =
                new Folded(
                        List.of(),
                        0,
                        0,
                        IntegrityState.INITIAL,
                        PurgeState.INITIAL,
                        HealthVerdict.HEALTHY,
                        "");
    }

    record Count(List<ChunkCount> chunks, boolean recounting, long atMs, ClusterMap layout) {
        Optional<Long> outdatedBytes(ClusterMap now) {
            return recounting
                    ? Optional.empty()
                    : Optional.of(StoredSchemes.of(now, chunks).bytesLeft());
        }

        /** A disk may have gone down since the count began. */
        boolean isBehind(ClusterMap now) {
            return recounting
                    || now.disks().stream()
                            .filter(disk -> !disk.health().shardsAvailable())
                            .flatMap(disk -> layout.disk(disk.id()).stream())
                            .anyMatch(counted -> counted.health().shardsAvailable());
        }
    }

    private final CyxConfig config;
    private final KafkaAccess kafka;
    private final Duration patience;
    private final long startedMs;
    private final Supplier<List<String>> findings;
    private final CloseableStack sources = new CloseableStack();
    private final DisksFold nodes = new DisksFold();
    private final TrafficHistory traffic = new TrafficHistory();
    private final StatusSource<ClusterMap> map;
    private final StatusSource<Folded> feed;
    private final StatusSource<List<Alert>> quarantine;
    private final StatusSource<CheckpointStatus> checkpoints;
    private final StatusSource<LogRates> rates;
    private final StatusSource<Brokers> replicas;
    private final StatusSource<List<Alert>> brokerDisks;
    private final StatusSource<Metadata> metadata;
    private final StatusSource<LayoutRow> layouts;
    private final StatusSource<List<Alert>> partitionAlerts;
    private final StatusSource<Count> chunks;
    private final StatusSource<StoredTotals> stored;
    private final StatusSource<PendingPurges> pending;
    private final BacklogsFold backlogs = new BacklogsFold();
    private final Map<Backlog.Kind, StatusSource<Long>> queues;
    private final StatusSource<Optional<Long>> drains;

    /**
     * Creates a reader, which connects on first use.
     *
     * @param patience how long each part is tried
     * @param findings returns the faults that this process knows without the log; must not block
     */
    public ClusterStatusReader(
            CyxConfig config,
            KafkaAccess kafka,
            Duration patience,
            Supplier<List<String>> findings) {
        this(config, kafka, patience, 0, findings);
    }

    /** Ignores the heartbeats before a Unix time, because they may precede a crash. */
    private ClusterStatusReader(
            CyxConfig config,
            KafkaAccess kafka,
            Duration patience,
            long startedMs,
            Supplier<List<String>> findings) {
        this.config = config;
        this.kafka = kafka.withShortTimeout();
        this.patience = patience;
        this.startedMs = startedMs;
        this.findings = findings;
        this.map = source(this::connectMap);
        this.feed = source(this::connectFeed);
        this.quarantine =
                source(() -> {
                    var log = new QuarantineLog(kafka);
                    return new Connection<>(() -> log.read().alerts(), log::close);
                });
        this.checkpoints =
                source(() -> {
                    var client = new CheckpointClient(kafka);
                    return new Connection<>(client::status, client::close);
                });
        this.rates =
                source(() -> {
                    var offsets =
                            new RecordRates(
                                    kafka, List.of(Topics.OBJECT_COMMANDS, Topics.SHARD_EVENTS));
                    return new Connection<>(() -> rates(offsets), offsets::close);
                });
        this.replicas =
                source(() -> {
                    var reader = new LogRedundancyReader(brokers());
                    return new Connection<>(
                            () -> new Brokers(reader.read(), reader.mismatch()), reader::close);
                });
        this.brokerDisks =
                source(() -> {
                    var disks = new BrokerDisks(brokers());
                    return new Connection<>(() -> diskAlerts(disks), disks::close);
                });
        this.metadata = source(this::connectMetadata);
        this.layouts = query(from -> from.counts().layout());
        this.partitionAlerts = query(this::partitionAlerts);
        this.chunks = query(this::count);
        this.stored = query(this::stored);
        this.pending = query(this::pendingPurges);
        this.queues =
                Map.of(
                        Backlog.Kind.PACKING,
                        query(from ->
                                from.counts().backlog(MetadataTable.OBJECTS, partitionCount(from))),
                        Backlog.Kind.GARBAGE,
                        query(from ->
                                from.counts().backlog(MetadataTable.CHUNKS, partitionCount(from))),
                        Backlog.Kind.LIFECYCLE,
                        query(from -> from.counts().dueKeys(partitionCount(from))),
                        Backlog.Kind.REPLICATION,
                        query(this::unreplicated));
        this.drains = source(this::connectDrains);
    }

    /** Returns the reader that a process's roles share. The first caller's arguments apply. */
    public static ClusterStatusReader of(
            ProcessContext context, CyxConfig config, Supplier<List<String>> findings) {
        return context.shared(
                ClusterStatusReader.class,
                () ->
                        new ClusterStatusReader(
                                config,
                                context.kafka(),
                                PATIENCE,
                                System.currentTimeMillis(),
                                findings));
    }

    /** Returns what is known within a time. The verdict names what is not. */
    public ClusterStatus read(Duration timeout) throws InterruptedException {
        long startNs = System.nanoTime();
        long endNs = startNs + timeout.toNanos();
        var mapRead = map.start();
        var feedRead = feed.start();
        var quarantineRead = quarantine.start();
        var checkpointsRead = checkpoints.start();
        var ratesRead = rates.start();
        var replicasRead = replicas.start();
        var disksRead = brokerDisks.start();
        var alertsRead = partitionAlerts.start();
        var chunksRead = chunks.start();
        var storedRead = stored.start();
        var purgesRead = pending.start();
        Map<Backlog.Kind, Future<Long>> queueReads = new EnumMap<>(Backlog.Kind.class);
        queues.forEach((kind, queue) -> queueReads.put(kind, queue.start()));

        List<String> unknown = new ArrayList<>();
        for (Future<?> read : List.of(mapRead, feedRead, quarantineRead, checkpointsRead)) {
            if (await(read, endNs).isEmpty() && unknown.isEmpty()) {
                unknown.add(
                        "the log cannot be read, so the disks are shown as last known"
                                + cause(read));
            }
        }
        Folded folded = feed.last().orElse(Folded.NONE);
        CheckpointStatus log = checkpoints.last().orElse(CheckpointStatus.NONE);
        List<Alert> alerts = new ArrayList<>(quarantine.last().orElse(List.of()));
        // A fold that has stopped at a newer record does not respond.
        long queryEndNs = alerts.stream().anyMatch(Alert::critical) ? System.nanoTime() : endNs;
        Optional<List<Alert>> ofPartitions = await(alertsRead, queryEndNs);
        Optional<Count> count = await(chunksRead, queryEndNs);
        if (ofPartitions.isPresent()) {
            count = count.or(() -> chunks.last().filter(this::isCurrent));
        } else if (count.isPresent()) {
            unknown.add("a metadata partition did not respond" + cause(alertsRead));
        }
        Optional<StoredTotals> totals = await(storedRead, queryEndNs);
        Optional<PendingPurges> pending = await(purgesRead, queryEndNs);
        Optional<Brokers> described = await(replicasRead, endNs);
        Optional<LogRedundancy> logReplicas = described.map(Brokers::replicas);
        LogRates perSecond = await(ratesRead, endNs).orElse(new LogRates(0, 0));
        await(disksRead, endNs).or(brokerDisks::last).ifPresent(alerts::addAll);
        awaitConfirmations(startNs + Math.min(timeout.toNanos(), CONFIRMATION_WAIT.toNanos()));
        // Without the log, the last reports would only mislead.
        HealthVerdict roles =
                feedRead.state() == Future.State.SUCCESS ? roles() : HealthVerdict.HEALTHY;

        long nowMs = System.currentTimeMillis();
        long countAgeMs = count.map(one -> Math.max(0, nowMs - one.atMs())).orElse(0L);
        DiskSpace.alert(nodes.map()).ifPresent(alerts::add);
        folded.integrity().alert().ifPresent(alerts::add);
        ofPartitions.ifPresent(alerts::addAll);
        alerts.addAll(log.alerts(nowMs));
        logReplicas.flatMap(LogRedundancy::alert).ifPresent(alerts::add);
        pending.flatMap(PendingPurges::alert).ifPresent(alerts::add);
        List<String> faults = new ArrayList<>(findings.get());
        described.flatMap(Brokers::mismatch).map(CountMismatch::finding).ifPresent(faults::add);
        return new ClusterStatus(
                nowMs,
                keyProtection(),
                nodes.map(),
                nodes.disks(countAgeMs),
                count.map(one ->
                                RedundancySummary.of(
                                        one.chunks(), countAgeMs, one.isBehind(nodes.map())))
                        .orElse(null),
                totals.orElse(null),
                pending.orElse(null),
                folded.repairs(),
                folded.rebuilt(),
                folded.failed(),
                backlogs(count, queueReads, queryEndNs),
                perSecond,
                log,
                logReplicas.orElse(null),
                alerts.stream().distinct().toList(),
                HealthVerdict.of(unknown, faults),
                roles,
                folded.upgrade());
    }

    /** Returns the S3 traffic up to the last {@link #read}. */
    public TrafficHistory traffic() {
        return traffic;
    }

    @Override
    public void close() {
        sources.close();
    }

    private List<Backlog> backlogs(
            Optional<Count> count, Map<Backlog.Kind, Future<Long>> reads, long deadlineNs)
            throws InterruptedException {
        long nowNs = System.nanoTime();
        long endNs = nowNs + Math.min(deadlineNs - nowNs, BACKLOG_WAIT.toNanos());
        List<Backlog> all = new ArrayList<>();
        for (Backlog.Kind kind : Backlog.Kind.values()) {
            Optional<Long> amount =
                    switch (kind) {
                        case REPAIR ->
                                count.filter(one -> !one.recounting())
                                        .map(one ->
                                                RedundancySummary.of(one.chunks(), 0, false)
                                                        .degradedCount());
                        case REBALANCE ->
                                map.last()
                                        .flatMap(known ->
                                                backlogs.rebalanceBytes(known, nodes.disks()));
                        case DRAIN ->
                                BacklogsFold.draining(nodes.map()).isEmpty()
                                        ? map.last().map(_ -> 0L)
                                        : await(drains.start(), endNs).flatMap(bytes -> bytes);
                        case CHECKPOINT -> checkpoints.last().map(CheckpointStatus::overdueBytes);
                        case REENCODING -> count.flatMap(one -> one.outdatedBytes(nodes.map()));
                        case LIFECYCLE, PACKING, GARBAGE, REPLICATION ->
                                await(Objects.requireNonNull(reads.get(kind)), endNs);
                    };
            all.add(backlogs.observe(kind, amount, System.currentTimeMillis()));
        }
        return all;
    }

    private Connection<Optional<Long>> connectDrains()
            throws ExecutionException, InterruptedException {
        Metadata from = metadata.start().get();
        long sinceMs = System.currentTimeMillis() - REPAIR_LOOKBACK.toMillis();
        var commands = new EventFeed(kafka, Map.of(Topics.MEMBERSHIP_COMMANDS, sinceMs));
        return new Connection<>(
                () -> {
                    commands.drain(entry -> {
                        if (entry.value() instanceof MembershipCommand.ReportDrainProgress report) {
                            backlogs.apply(report);
                        }
                    });
                    return backlogs.drainBytes(nodes.map(), partitionCount(from));
                },
                commands::closeIdle);
    }

    private long unreplicated(Metadata from) throws ExecutionException, InterruptedException {
        int count = layouts.start().get().count();
        return from.counts().jobs(JobKind.REPLICATION.id("")).stream()
                .mapToLong(job -> from.counts().unreplicated(job.spec().bucket(), count))
                .sum();
    }

    private void awaitConfirmations(long endNs) throws InterruptedException {
        while ((nodes.disks().stream().anyMatch(DiskStatus::isUnchecked)
                        || !roles().equals(HealthVerdict.HEALTHY))
                && endNs - System.nanoTime() > CONFIRMATION_POLL.toNanos()) {
            Thread.sleep(CONFIRMATION_POLL);
            var _ = await(feed.start(), endNs);
        }
    }

    private String keyProtection() {
        Optional<RunDirectory> server = RunDirectory.containing(config.gateway().credentials());
        try {
            return server.isEmpty()
                    ? ""
                    : KeyProtection.describe(RosterFile.read(server.get().rosterFile()));
        } catch (IOException e) {
            return "It is unknown whether a cluster secret protects the disks.";
        }
    }

    private HealthVerdict roles() {
        return feed.last().orElse(Folded.NONE).roles();
    }

    private static String cause(Future<?> read) {
        return read.state() == Future.State.FAILED ? ": " + read.exceptionNow().getMessage() : "";
    }

    private <T> StatusSource<T> source(Callable<Connection<T>> connect) {
        return sources.add(new StatusSource<>(patience, connect));
    }

    private interface Query<T> {
        T run(Metadata metadata) throws ExecutionException, InterruptedException;
    }

    private <T> StatusSource<T> query(Query<T> query) {
        return source(() -> {
            Metadata clients = metadata.start().get();
            return new Connection<>(() -> query.run(clients), () -> {});
        });
    }

    private CyxConfig.Kafka brokers() {
        return config.kafka().withBrokers(kafka.bootstrapServers());
    }

    private Connection<ClusterMap> connectMap() {
        var tail = new EventTail<>(kafka, Topics.CLUSTER_MAP, EventTail.From.BEGINNING);
        return new Connection<>(
                () -> {
                    tail.drain((_, _, read) -> nodes.apply(read));
                    return nodes.map();
                },
                tail::closeIdle);
    }

    private Connection<Folded> connectFeed() {
        long nowMs = System.currentTimeMillis();
        long heartbeatsMs = Math.max(startedMs, nowMs - HEARTBEAT_LOOKBACK.toMillis());
        var events =
                new EventFeed(
                        kafka,
                        Map.of(
                                Topics.LOG_INTEGRITY,
                                0L,
                                Topics.PURGES,
                                0L,
                                Topics.HEARTBEATS,
                                heartbeatsMs,
                                Topics.ROLE_REPORTS,
                                Math.max(startedMs, nowMs - RolesFold.REPORT_AGE_MS_MAX),
                                Topics.REPAIR_COMMANDS,
                                nowMs - REPAIR_LOOKBACK.toMillis(),
                                Topics.REPAIR_EVENTS,
                                nowMs - REPAIR_LOOKBACK.toMillis()));
        Folds folds = new Folds();
        return new Connection<>(() -> folds.read(events), events::closeIdle);
    }

    /** The state of one connection of the feed. */
    private final class Folds {
        private final RepairsFold repairs = new RepairsFold();
        private final RolesFold roles = new RolesFold();
        private final Announcements software = new Announcements();
        private IntegrityState integrity = IntegrityState.INITIAL;
        private PurgeState purges = PurgeState.INITIAL;

        Folded read(EventFeed events) throws ExecutionException, InterruptedException {
            var _ = map.start().get(); // heartbeats count only for the disks in the map
            long startMs = System.currentTimeMillis();
            events.drain(this::accept);
            long nowMs = System.currentTimeMillis();
            return new Folded(
                    repairs.inFlight(nowMs),
                    repairs.rebuiltInMinute(nowMs),
                    repairs.failedInMinute(nowMs),
                    integrity,
                    purges,
                    roles.caughtUp(startMs),
                    Announcements.notice(
                            software.since(startMs - RolesFold.REPORT_AGE_MS_MAX).values()));
        }

        private void accept(EventFeed.Entry entry) {
            software.accept(entry);
            switch (entry.value()) {
                case Heartbeat heartbeat -> nodes.apply(heartbeat, entry.timestampMs());
                case RoleReport report -> {
                    roles.apply(report, entry.timestampMs(), System.currentTimeMillis());
                    traffic.apply(entry.position().offset(), entry.timestampMs(), report.traffic());
                }
                case RepairScheduled command -> repairs.apply(command);
                case IntegrityEvent event -> integrity = integrity.apply(event);
                case PurgeEvent event -> purges = purges.apply(entry.position().offset(), event);
                case RepairEvent event -> repairs.apply(event);
                default -> throw new IllegalStateException("unexpected topic " + entry.topic());
            }
        }
    }

    private Connection<Metadata> connectMetadata() throws InterruptedException {
        try (BrokerLink link = new BrokerLink(brokers())) {
            int count = link.partitionCounts().getOrDefault(Topics.OBJECT_COMMANDS, 0);
            if (count == 0) {
                throw new IllegalStateException("the broker does not list the topics");
            }
            CloseableStack clients = new CloseableStack();
            var opened =
                    new Metadata(
                            clients.add(ProcessContext.stateCounts(config, patience)),
                            clients.add(ProcessContext.purges(config, patience)),
                            count);
            return new Connection<>(() -> opened, clients::close);
        }
    }

    /** Returns the number of partitions of each kind, with those that a growth is filling. */
    private int partitionCount(Metadata from) throws InterruptedException {
        return await(layouts.start(), System.nanoTime() + LAYOUT_WAIT.toNanos())
                .or(layouts::last)
                .map(LayoutRow::targetCount)
                .orElse(from.partitionCount());
    }

    private static LogRates rates(RecordRates offsets) {
        Map<Topic<?>, Double> perSecond =
                offsets.perSecond(System.currentTimeMillis(), RATE_WINDOW);
        return new LogRates(
                perSecond.getOrDefault(Topics.OBJECT_COMMANDS, 0.0),
                perSecond.getOrDefault(Topics.SHARD_EVENTS, 0.0));
    }

    private static List<Alert> diskAlerts(BrokerDisks disks) throws InterruptedException {
        return disks.read().stream().flatMap(disk -> disk.alert().stream()).toList();
    }

    private List<Alert> partitionAlerts(Metadata from) throws InterruptedException {
        int count = partitionCount(from);
        List<Alert> alerts = new ArrayList<>(from.counts().alerts(count, count));
        for (JobRow job : from.counts().jobs(JobKind.REPLICATION.id(""))) {
            alerts.addAll(Trouble.alerts(job, System.currentTimeMillis()));
        }
        return alerts;
    }

    private Count count(Metadata from) throws ExecutionException, InterruptedException {
        ClusterMap layout = map.start().get();
        long startMs = System.currentTimeMillis();
        var counted = from.counts().chunks(partitionCount(from), layout.disks());
        return new Count(counted.counts(), counted.recounting(), startMs, layout);
    }

    private boolean isCurrent(Count count) {
        return count.layout().epoch() == nodes.map().epoch()
                && System.currentTimeMillis() - count.atMs() < COUNT_AGE_MS_MAX;
    }

    private StoredTotals stored(Metadata from) throws ExecutionException, InterruptedException {
        LayoutRow layout = layouts.start().get();
        StoredSize total = from.counts().objects(layout.count());
        return new StoredTotals(
                from.counts().buckets(), total.objectCount(), total.sizeBytes(), layout);
    }

    private PendingPurges pendingPurges(Metadata from)
            throws ExecutionException, InterruptedException {
        PurgeState purges = feed.start().get().purges();
        return PendingPurges.of(
                from.purgeClient().pending(layouts.start().get().count(), 1, false),
                purges,
                config.history().purgeDeadline().toMillis(),
                System.currentTimeMillis());
    }
}
