package io.cyxcloud.tools.salvage;

import io.cyxcloud.backup.files.DiskFiles;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.RowCursor;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.backup.restore.RestorePlan;
import io.cyxcloud.backup.restore.RestorePlanner;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.bucket.BucketTables;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.object.GrowthTables;
import io.cyxcloud.placement.object.StoredVersions;
import io.cyxcloud.placement.replay.ReplayedPartition;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StandaloneRocksStore;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.runtime.process.ProgressLines;
import io.cyxcloud.runtime.scratch.Scratch;
import io.cyxcloud.runtime.scratch.ScratchCodec;
import io.cyxcloud.runtime.scratch.ScratchException;
import io.cyxcloud.runtime.scratch.ScratchTable;
import io.cyxcloud.tools.salvage.core.FoundVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.Bytes;

/**
 * Reads the inline objects in the log's backup, whose bytes exist nowhere else, the copies, which
 * no label names, and the purged keys. The commands after the checkpoint are folded as in a replay,
 * one partition at a time. Not thread-safe.
 */
final class LoggedObjects {
    private static final String WITHOUT_BACKUP =
            "Objects up to ingest.inlineSizeMax that are not packed yet may be missing, and so may"
                    + " copies and forks that share their bytes. Purged objects may reappear";

    private final Scratch scratch;
    private final Candidates found;
    private final ProgressLines rows;
    private boolean hasFailed;
    private int unreadableCount;
    private long inlineCount;

    private LoggedObjects(Scratch scratch, Candidates found, Consumer<String> progress) {
        this.scratch = scratch;
        this.found = found;
        this.rows = new ProgressLines(progress, "rows and records of the log's backup processed");
    }

    /** Adds as much of the latest log in a backup as can be read to the candidates. */
    static LoggedObjects read(
            BackupStore backup, Scratch scratch, Candidates found, Consumer<String> progress) {
        LoggedObjects read = new LoggedObjects(scratch, found, progress);
        try {
            // Files with too few shards have no names, so a listing omits them.
            read.unreadableCount =
                    backup instanceof DiskFiles files ? files.unreadableCount("logs/") : 0;
            if (read.unreadableCount == 0 && LogBackup.logs(backup).isEmpty()) {
                progress.accept("the disks hold no backup of the log. " + WITHOUT_BACKUP);
                return read;
            }
            RestorePlan plan = RestorePlanner.choose(backup, null, progress);
            read.fold(plan);
            Instant end = Instant.ofEpochMilli(plan.recoveryPointMs());
            progress.accept(
                    "inline objects are restored as of %s, from the backup of the log"
                            .formatted(end));
            if (plan.loss() != null) {
                read.fail("after %s: %s".formatted(end, plan.loss()), progress);
            } else if (read.unreadableCount > 0) {
                progress.accept(
                        "too few shards remain of %s of the log's backup. Such files are unfinished writes, or else changes after %s"
                                .formatted(Plural.of(read.unreadableCount, "file"), end));
            }
            return read;
        } catch (ScratchException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            read.fail(Objects.toString(e.getMessage(), e.toString()), progress);
            return read;
        }
    }

    private void fail(String reason, Consumer<String> progress) {
        hasFailed = true;
        progress.accept("cannot read the log's backup (%s). %s".formatted(reason, WITHOUT_BACKUP));
    }

    /** Returns whether there is a backup, and all or part of it could not be read. */
    boolean hasFailed() {
        return hasFailed;
    }

    /** Returns the number of files with too few shards, which may be the backup's latest steps. */
    int unreadableCount() {
        return unreadableCount;
    }

    long inlineCount() {
        return inlineCount;
    }

    private void fold(RestorePlan plan) throws IOException {
        int objectPartitions = partitionCount(plan, Topics.OBJECT_COMMANDS);
        FoldLimits limits =
                new FoldLimits(
                        MembershipLimits.DEFAULT,
                        GarbageLimits.DEFAULT,
                        partitionCount(plan, Topics.WITH_INITIAL_COUNT),
                        partitionCount(plan, Topics.PLACEMENTS),
                        _ -> {});
        ScratchTable<LoggedRecord> commands = scratch.table(ScratchCodec.of(LoggedRecord.class));
        Set<String> topics = Set.of(input(MetadataTable.BUCKETS), input(MetadataTable.OBJECTS));
        plan.readRecords(record -> {
            rows.increment();
            if (topics.contains(record.topic())) {
                commands.put(record, record.topic(), record.partition(), record.offset());
            }
        });
        Map<BucketId, String> names;
        try (CloseableStack opened = new CloseableStack()) {
            names =
                    new BucketTables(open(plan, MetadataTable.BUCKETS, 0, limits, commands, opened))
                            .names();
        }
        BitSet collected = new BitSet();
        for (int p = 0; p < objectPartitions; p = collected.nextClearBit(p + 1)) {
            try (CloseableStack opened = new CloseableStack()) {
                Rows stored = open(plan, MetadataTable.OBJECTS, p, limits, commands, opened);
                int count =
                        new GrowthTables(stored, p, limits.initialPartitionCount())
                                .layout()
                                .count();
                if (count == 0) {
                    throw new IOException("object partition " + p + " has not received its rows");
                }
                collect(new StoredVersions(stored), names);
                // In a growth, a parent has its children's keys until it takes the new count.
                for (int child = p + count; child < objectPartitions; child += count) {
                    collected.set(child);
                }
            }
        }
    }

    private static String input(MetadataTable table) {
        return TopicPrefix.strip(AggregateKind.of(table).inputs().getFirst());
    }

    /** Seeds a partition from the checkpoint, and folds its commands. */
    private Rows open(
            RestorePlan plan,
            MetadataTable table,
            int partition,
            FoldLimits limits,
            ScratchTable<LoggedRecord> commands,
            CloseableStack opened)
            throws IOException {
        AggregateKind kind = AggregateKind.of(table);
        Path directory = scratch.directory().resolve(kind.store() + "-" + partition);
        opened.add(() -> DirectoryTree.delete(directory));
        StandaloneRocksStore store = StandaloneRocksStore.small(directory);
        opened.add(store::discard);
        for (StoreImage image : plan.stores()) {
            if (image.store().equals(kind.store()) && image.partition() == partition) {
                // A merge would hold a file of every run in memory. The store needs no order.
                RowCursor changes = plan.backup().rows(image.files());
                for (var change = changes.next(); change != null; change = changes.next()) {
                    store.put(Bytes.wrap(change.key()), change.value());
                    rows.increment();
                }
            }
        }
        ReplayedPartition fold = opened.add(new ReplayedPartition(table, partition, store, limits));
        for (LoggedRecord command : commands.under(input(table), partition)) {
            fold.fold(command.toConsumerRecord());
            rows.increment();
        }
        return new Rows(store);
    }

    private void collect(StoredVersions stored, Map<BucketId, String> names) {
        stored.forEachPurged(purged -> {
            if (!purged.bucket().equals(SystemBucket.ID) && !purged.bucket().isRetained()) {
                found.addPurge(
                        names.getOrDefault(purged.bucket(), Candidates.ANY_BUCKET),
                        purged.key(),
                        purged.atMs(),
                        purged.remaining());
            }
        });
        ScratchTable<FoundVersion> inline = scratch.table(Candidates.VERSION);
        stored.forEachInline(
                named(names, (one, row) -> inline.put(one, one.toString(), row.sequence())));
        // Keep the order of a key's versions even if the gateways' clocks differ.
        String name = "";
        long atMs = 0;
        for (FoundVersion one : inline) {
            atMs =
                    one.toString().equals(name)
                            ? Math.max(atMs, one.timestampMs())
                            : one.timestampMs();
            name = one.toString();
            found.addInline(new FoundVersion(one.origin(), one.body(), atMs));
            inlineCount++;
        }
        StoredVersions.VersionSink shared = named(names, (one, _) -> found.addShared(one));
        stored.forEachCopy(shared);
        stored.forEachShared(names.keySet(), shared);
    }

    /** Returns a sink for the versions of the buckets that exist. */
    private StoredVersions.VersionSink named(
            Map<BucketId, String> names, BiConsumer<FoundVersion, ObjectRow> sink) {
        return (bucket, key, row) -> {
            rows.increment();
            String name = names.get(bucket);
            if (name != null) {
                StreamOrigin origin = StreamOrigin.of(name, key, row.version().attributes());
                sink.accept(new FoundVersion(origin, row.version().body(), row.modifiedMs()), row);
            }
        };
    }

    private static int partitionCount(RestorePlan plan, Topic<?> topic) {
        return plan.endOffsets().getOrDefault(topic.baseName(), List.of()).size();
    }
}
