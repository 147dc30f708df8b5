package io.cyxcloud.tools.restore;

import io.cyxcloud.backup.files.DiskBackup;
import io.cyxcloud.backup.files.OfflineDisks;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.restore.LogRestore;
import io.cyxcloud.backup.restore.NeededRules;
import io.cyxcloud.backup.restore.RestorePlan;
import io.cyxcloud.backup.restore.RestorePlanner;
import io.cyxcloud.events.codec.Decoded;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.kafka.broker.JournalFile;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.ClusterRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a lost log from what is left of it: the backup on the disks or an export, continued by
 * stopped replicas. Planning changes nothing. Blocking and not thread-safe.
 */
public final class LogRecovery {
    /**
     * What a recovery restores.
     *
     * @param source the backup or export that is read
     * @param checkpoint the number of the checkpoint that is used; 0 if none
     * @param recoveryPointMs every change that was acknowledged before this time is restored; Unix
     *     ms, or 0 if the log has had no backup
     * @param damage the files that are damaged, but that others replace
     * @param cautions why a later or another backup may be the right one
     * @param replicas the later changes that are restored too
     */
    public record Report(
            String source,
            String log,
            long checkpoint,
            int stepCount,
            long rowCount,
            long recordCount,
            long recoveryPointMs,
            List<String> damage,
            List<String> cautions,
            ReplicaTail.Result replicas) {
        @Override
        public String toString() {
            List<String> lines = new ArrayList<>();
            if (recoveryPointMs == 0) {
                lines.add("recovery point: none, because there was no backup");
            } else {
                String files =
                        (checkpoint == 0 ? "" : "a checkpoint and ") + Plural.of(stepCount, "step");
                lines.add("%s of log %s from %s".formatted(files, log, source));
                lines.add(
                        "%s and %s"
                                .formatted(
                                        Plural.of(rowCount, "row"),
                                        Plural.of(recordCount, "record")));
                lines.add("recovery point: " + Instant.ofEpochMilli(recoveryPointMs));
            }
            damage.forEach(file -> lines.add("not used: " + file));
            cautions.forEach(caution -> lines.add("caution: " + caution));
            lines.addAll(replicas.describe());
            return "  " + String.join("\n  ", lines);
        }
    }

    /**
     * What is known about the cluster's disks apart from the backup.
     *
     * @param known those of the servers' roster; none with separate roles
     * @param excused those that need not be read, because they are given up or hold no shards
     * @param count the number of disks according to the operator; 0 if not stated
     */
    public record Members(Set<DiskId> known, Set<DiskId> excused, int count) {
        /** Takes whether each disk of the servers' roster can hold a part of the backup. */
        public static Members ofRoster(Map<DiskId, Boolean> holders) {
            Set<DiskId> excused = new HashSet<>(holders.keySet());
            excused.removeIf(holders::get);
            return new Members(holders.keySet(), excused, 0);
        }

        public static Members ofSeparateRoles(Set<DiskId> lost, int count) {
            return new Members(Set.of(), lost, count);
        }

        public boolean hasRoster() {
            return !known.isEmpty();
        }
    }

    private static final Duration USUAL_AGE_MAX = Duration.ofHours(1);

    private final LogRestore restore;
    private final List<BackupStore> backups;
    private final List<Path> replicas;
    private final RestorePlan plan;
    private final List<String> cautions = new ArrayList<>();
    private final boolean acceptsLoss;
    private final boolean isLogNamed;
    private final List<String> losses;

    /**
     * Verifies the files, and plans the recovery. Needs no broker.
     *
     * @param backups the one to restore, followed by the others that the cluster has
     * @param replicas the directories of stopped replicas of any logs, older ones first
     * @param wanted the log to restore; null for the latest
     * @param acceptsLoss whether to give up changes that are behind damage, or only in another
     *     backup
     * @throws OperatorException if no log can be restored
     * @throws IOException if a backup cannot be read now
     */
    public LogRecovery(
            CyxConfig.Kafka kafka,
            List<BackupStore> backups,
            List<Path> replicas,
            @Nullable LogId wanted,
            boolean acceptsLoss,
            Consumer<String> progress)
            throws IOException {
        this.restore = new LogRestore(kafka, progress);
        this.backups = List.copyOf(backups);
        this.replicas = List.copyOf(replicas);
        this.acceptsLoss = acceptsLoss;
        this.isLogNamed = wanted != null;
        BackupStore source = backups.getFirst();
        progress.accept("reading " + source);
        // An export that is empty is a wrong location, and says nothing about the log.
        Optional<RestorePlan> empty =
                wanted == null && backups.size() == 1
                        ? EmptyBackup.plan(source, replicas)
                        : Optional.empty();
        this.plan = empty.isPresent() ? empty.get() : choose(source, wanted, progress);
        findCautions();
        this.losses = laterBackups(progress);
        Optional.ofNullable(plan.loss()).ifPresent(losses::add);
        if (source instanceof DiskBackup onDisks && empty.isEmpty() && lacksLastSteps(onDisks)) {
            losses.add("later steps have too few shards, so disks are missing or damaged");
        }
        if (acceptsLoss && !losses.isEmpty()) {
            progress.accept(describeLosses());
        }
    }

    /** Completes the files of crashed replicas, so that a plan sees all of their records. */
    public static void replayJournals(List<Path> replicas) throws IOException {
        for (Path replica : replicas) {
            JournalFile.replay(replica);
        }
    }

    /** Returns the backup on the disks of stopped servers. A new disk has no shards yet. */
    public static DiskBackup backupOn(
            CyxConfig config, List<Disk> disks, boolean isReadOnly, Consumer<String> progress) {
        List<Path> shards = disks.stream().map(Disk::shards).filter(Files::isDirectory).toList();
        OfflineDisks.Owners labelled =
                read ->
                        disks.stream()
                                .filter(disk -> read.contains(disk.shards()))
                                .map(disk -> disk.name().id())
                                .collect(Collectors.toSet());
        return DiskBackup.ofDisks(config, shards, labelled, isReadOnly, progress);
    }

    /**
     * Rejects a plan that rests on a guess, because the recovered cluster deletes the disks' backup
     * and the shards that the restored log does not know.
     *
     * @throws OperatorException if an export may be outdated, or may be that of a clone
     */
    public void requireCertain() throws IOException {
        Optional<DiskBackup> onDisks = onDisks();
        if (onDisks.isEmpty() && !acceptsLoss) {
            throw new OperatorException(
                    "the disks may have a later backup than this export. List them too, or give up their backup with --accept-loss");
        }
        LogId chosen = plan.backup().id();
        List<LogId> others = logsOfOtherBrokers();
        boolean isExport = !(backups.getFirst() instanceof DiskBackup);
        if (isExport
                && !isLogNamed
                && !others.isEmpty()
                && (onDisks.isEmpty() || !LogBackup.logs(onDisks.get()).contains(chosen))) {
            throw new OperatorException(
                    "the export also has the logs %s, and %s may be that of a clone. Choose one with --log"
                            .formatted(others, chosen));
        }
    }

    /**
     * Reads all records, and returns what {@link #run} would restore. Call it once.
     *
     * @throws OperatorException if a disk was not read or changes are lost, unless that is accepted
     */
    public Report preview(Members members) throws IOException {
        ReplicaTail tail = new ReplicaTail(plan, replicas);
        NeededRules rules = NeededRules.of(plan);
        RecordDecoder<ClusterMap> decoder = RecordDecoder.strict(Topics.CLUSTER_MAP);
        AtomicReference<ClusterMap> lastMap = new AtomicReference<>(ClusterMap.EMPTY);
        tail.read(
                rules.andThen(record -> {
                    if (record.topic().equals(Topics.CLUSTER_MAP.baseName())
                            && decoder.classify(record.toConsumerRecord())
                                    instanceof Decoded.Valid<ClusterMap> map) {
                        lastMap.set(map.value());
                    }
                }));
        ClusterRules.require("the backup", rules.range());
        Optional<DiskBackup> onDisks = onDisks();
        if (onDisks.isPresent()) {
            checkHistory(onDisks.get());
            checkDisks(
                    onDisks.get().readableDisks(), Objects.requireNonNull(lastMap.get()), members);
        }
        // Missing disks come first, because they may be the cause of a loss.
        requireLossesAccepted();
        return report(tail);
    }

    /**
     * Writes the log to new, empty brokers. Fails as {@link LogRestore#run} does, or if a loss is
     * not accepted. It reads the replicas again, because their replayed journals can add records
     * that {@link #preview} did not see, and because the records need not fit in memory.
     *
     * @param setAside the directories that the replicas have now
     */
    public Report run(List<Path> setAside) throws IOException, InterruptedException {
        requireLossesAccepted();
        replayJournals(setAside);
        ReplicaTail tail = new ReplicaTail(plan, setAside);
        restore.run(plan, tail, backups);
        return report(tail);
    }

    private static RestorePlan choose(
            BackupStore source, @Nullable LogId wanted, Consumer<String> progress)
            throws IOException {
        try {
            return RestorePlanner.choose(source, wanted, progress);
        } catch (OperatorException e) {
            if (source instanceof DiskBackup onDisks && onDisks.unreadableCount() > 0) {
                throw new OperatorException(
                        e.getMessage()
                                + ". Check that all disks are listed and mounted. Otherwise restore an export with --from, or use 'cyxcloud salvage'",
                        e);
            }
            throw e;
        }
    }

    private void requireLossesAccepted() {
        if (!acceptsLoss && !losses.isEmpty()) {
            throw refusal(
                    describeLosses(),
                    "Use --accept-loss to restore up to "
                            + Instant.ofEpochMilli(plan.recoveryPointMs()));
        }
    }

    private String describeLosses() {
        return "changes after %s are not restored: %s"
                .formatted(Instant.ofEpochMilli(plan.recoveryPointMs()), String.join("; ", losses));
    }

    /** The recovered cluster deletes the other backups' logs after its second checkpoint. */
    private List<String> laterBackups(Consumer<String> progress) throws IOException {
        List<String> later = new ArrayList<>();
        for (BackupStore other : backups.subList(1, backups.size())) {
            progress.accept("comparing with " + other);
            for (LogId id : LogBackup.logs(other)) {
                try {
                    long endMs =
                            RestorePlanner.plan(new LogBackup(other, id), progress)
                                    .recoveryPointMs();
                    if (endMs > plan.recoveryPointMs()) {
                        later.add(
                                "%s reaches %s, and is used without --from"
                                        .formatted(other, Instant.ofEpochMilli(endMs)));
                    }
                } catch (OperatorException e) {
                    progress.accept("not used: " + e.getMessage());
                }
            }
        }
        return later;
    }

    private void findCautions() throws IOException {
        // Old copies of the disks look like a cluster that has been idle or stopped since.
        Duration age = Duration.ofMillis(System.currentTimeMillis() - plan.recoveryPointMs());
        if (plan.recoveryPointMs() > 0 && age.compareTo(USUAL_AGE_MAX) > 0) {
            cautions.add(
                    "the recovery point is %s old. If the cluster has changed since, check that you have listed its current disks, and no old copies or former drives"
                            .formatted(
                                    age.toDays() < 2
                                            ? Plural.of(age.toHours(), "hour")
                                            : Plural.of(age.toDays(), "day")));
        }
        if (onDisks().isEmpty()) {
            cautions.add(
                    "the backup on the disks was not read, and may be later. The recovered cluster deletes it. To compare the two, list the disks too");
        }
        for (LogId other : logsOfOtherBrokers()) {
            cautions.add("there is also log %s, which --log selects".formatted(other));
        }
    }

    private boolean lacksLastSteps(DiskBackup onDisks) throws IOException {
        long covered = plan.checkpoint() == null ? 0 : plan.checkpoint().step();
        return onDisks.lacksStepsAfter(
                plan.backup().id(),
                plan.backup().steps().numbers().stream().reduce(covered, Math::max));
    }

    /** The newest log is not the right one if it was itself restored from old copies. */
    private void checkHistory(DiskBackup onDisks) throws IOException {
        LogId log = plan.backup().id();
        List<Path> later = isLogNamed ? List.of() : onDisks.withLaterBackup(log);
        if (!later.isEmpty()) {
            acceptLoss(
                    "log %s was recovered from old copies of the disks, and lacks the later changes on %s"
                            .formatted(log, later),
                    "List all current disks and no copy, or choose one of %s with --log"
                            .formatted(LogBackup.logs(onDisks)));
        }
    }

    /** Any one disk may hold all later steps, because the cluster may have shrunk since. */
    private void checkDisks(Set<DiskId> read, ClusterMap map, Members members) {
        Set<DiskId> unread = new TreeSet<>(members.known());
        map.disks().stream()
                .filter(disk -> disk.health() != DiskHealth.OFFLINE)
                .forEach(disk -> unread.add(disk.id()));
        if (unread.isEmpty()) {
            acceptLoss(
                    "the backup names no disks, so some may be missing",
                    "Check that all are listed");
            return;
        }
        for (DiskId disk : members.excused()) {
            if (!members.known().contains(disk) && map.disk(disk).isEmpty()) {
                acceptLoss(
                        "--lost " + disk + ": the backup names no such disk",
                        "Check its id, unless it joined after the recovery point");
            }
        }
        unread.removeAll(read);
        unread.removeAll(members.excused());
        if (!unread.isEmpty()) {
            String names = unread.stream().map(DiskId::value).collect(Collectors.joining(","));
            acceptLoss(
                    "%s not read completely, and may have a later backup: %s"
                            .formatted(Plural.of(unread.size(), "disk was", "disks were"), names),
                    "Mount or start what is missing, and list it too. If that is gone for good, add '--lost %s'"
                            .formatted(names));
        }
        if (!members.hasRoster()) {
            checkCount(read, members);
        }
    }

    /** Only the operator knows of a disk that joined after the recovery point. */
    private void checkCount(Set<DiskId> read, Members members) {
        Set<DiskId> counted = new HashSet<>(read);
        counted.addAll(members.excused());
        if (members.count() == 0) {
            acceptLoss(
                    "a disk that joined after the recovery point may have a later backup",
                    "State how many disks the cluster had, including lost ones, with --disk-count");
        } else if (members.count() != counted.size()) {
            acceptLoss(
                    "the cluster had %s, but %s read completely or given up"
                            .formatted(
                                    Plural.of(members.count(), "disk"),
                                    Plural.of(counted.size(), "was", "were")),
                    "List exactly the cluster's disks, and name those that are gone for good with --lost");
        }
    }

    private void acceptLoss(String doubt, String advice) {
        if (!acceptsLoss) {
            throw refusal(doubt, advice + ". Use --accept-loss to continue anyway");
        }
        cautions.add(doubt);
    }

    private static OperatorException refusal(String reason, String advice) {
        return new OperatorException(reason + ". Nothing was changed. " + advice);
    }

    private Optional<DiskBackup> onDisks() {
        return backups.stream()
                .filter(DiskBackup.class::isInstance)
                .map(DiskBackup.class::cast)
                .findFirst();
    }

    private List<LogId> logsOfOtherBrokers() throws IOException {
        return LogBackup.logs(backups.getFirst()).stream()
                .filter(other -> !other.cluster().equals(plan.backup().id().cluster()))
                .toList();
    }

    private Report report(ReplicaTail tail) {
        return new Report(
                backups.getFirst().toString(),
                plan.backup().id().toString(),
                plan.checkpoint() == null ? 0 : plan.checkpoint().number(),
                plan.steps().size(),
                plan.rowCount(),
                plan.recordCount(),
                plan.recoveryPointMs(),
                plan.warnings(),
                cautions,
                tail.result());
    }
}
