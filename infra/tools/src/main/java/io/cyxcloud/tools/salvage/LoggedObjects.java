package io.cyxcloud.tools.salvage;

import io.cyxcloud.backup.files.DiskFiles;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.backup.restore.RestorePlan;
import io.cyxcloud.backup.restore.RestorePlanner;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.bucket.BucketTables;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.object.StoredVersions;
import io.cyxcloud.placement.replay.ReplayedPartition;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StandaloneRocksStore;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.tools.salvage.core.FoundVersion;
import io.cyxcloud.tools.salvage.core.KnownVersions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;

/**
 * The inline objects in the log's backup, whose bytes exist nowhere else, the copies, which no
 * label names, and the purged keys. The commands after the checkpoint are folded as in a replay, in
 * a temporary directory that is deleted on close. One thread reads the backup; afterwards the
 * instance is thread-safe.
 */
final class LoggedObjects implements AutoCloseable {
    private static final String WITHOUT_BACKUP =
            "Objects up to ingest.inlineSizeMax that are not packed yet may be missing, and so may"
                    + " copies and forks that share their bytes. Purged objects may reappear";

    private final List<FoundVersion> versions = new ArrayList<>();
    private final List<FoundVersion> copies = new ArrayList<>();
    private final KnownVersions known = new KnownVersions();
    private final CloseableStack resources = new CloseableStack();
    private final Path directory;
    private final StandaloneRocksStore bytes; // Keyed by wrapped data key, which is unique.
    private boolean hasFailed;
    private int unreadableCount;

    private LoggedObjects() throws IOException {
        Path created = Files.createTempDirectory("cyxcloud-salvage-log");
        this.directory = created;
        resources.add(() -> DirectoryTree.delete(created));
        this.bytes = store("bytes", resources);
    }

    /** Reads the latest log in a backup. The result has no objects if there is no usable log. */
    static LoggedObjects read(BackupStore backup, Consumer<String> progress) throws IOException {
        LoggedObjects read = new LoggedObjects();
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
                        "%d files of the log's backup have too few shards. They are unfinished writes, or else changes after %s"
                                .formatted(read.unreadableCount, end));
            }
            return read;
        } catch (IOException | RuntimeException e) {
            read.close();
            LoggedObjects none = new LoggedObjects();
            none.fail(Objects.toString(e.getMessage(), e.toString()), progress);
            return none;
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

    /** Returns the existing inline versions, without their bytes. */
    List<FoundVersion> versions() {
        return versions;
    }

    /** Returns the existing versions that share the data of another object. */
    List<FoundVersion> copies() {
        return copies;
    }

    KnownVersions known() {
        return known;
    }

    /** Returns the inline body with its spilled bytes restored. */
    synchronized Inline withBytes(Inline body) {
        byte[] ciphertext = bytes.get(rowKey(body));
        if (ciphertext == null) {
            throw new IllegalStateException("the inline body is not in the backup");
        }
        return body.withCiphertext(ciphertext);
    }

    @Override
    public void close() {
        resources.close();
    }

    private void fold(RestorePlan plan) throws IOException {
        int objectPartitions = partitionCount(plan, Topics.OBJECT_COMMANDS);
        FoldLimits limits =
                new FoldLimits(
                        MembershipLimits.DEFAULT,
                        GarbageLimits.DEFAULT,
                        objectPartitions,
                        partitionCount(plan, Topics.PLACEMENTS),
                        _ -> {});
        try (CloseableStack opened = new CloseableStack()) {
            Map<TopicPartition, ReplayedPartition> folds = new HashMap<>();
            Rows buckets = open(plan, MetadataTable.BUCKETS, 0, limits, folds, opened);
            List<Rows> objects = new ArrayList<>();
            for (int p = 0; p < objectPartitions; p++) {
                objects.add(open(plan, MetadataTable.OBJECTS, p, limits, folds, opened));
            }
            plan.readRecords(record -> {
                var at = new TopicPartition(record.topic(), record.partition());
                ReplayedPartition fold = folds.get(at);
                if (fold != null) {
                    fold.fold(record.toConsumerRecord());
                }
            });
            Map<BucketId, String> names = new BucketTables(buckets).names();
            objects.forEach(rows -> collect(new StoredVersions(rows), names));
        }
    }

    /** Seeds a partition from the checkpoint, and adds it by the base name of its commands. */
    private Rows open(
            RestorePlan plan,
            MetadataTable table,
            int partition,
            FoldLimits limits,
            Map<TopicPartition, ReplayedPartition> folds,
            CloseableStack opened)
            throws IOException {
        AggregateKind kind = AggregateKind.of(table);
        StandaloneRocksStore store = store(kind.store() + "-" + partition, opened);
        for (StoreImage image : plan.stores()) {
            if (image.store().equals(kind.store()) && image.partition() == partition) {
                plan.backup().readRows(image, (key, value) -> store.put(Bytes.wrap(key), value));
            }
        }
        folds.put(
                new TopicPartition(TopicPrefix.strip(kind.inputs().getFirst()), partition),
                opened.add(new ReplayedPartition(table, partition, store, limits)));
        return new Rows(store);
    }

    private void collect(StoredVersions stored, Map<BucketId, String> names) {
        List<Map.Entry<Long, FoundVersion>> bySequence = new ArrayList<>();
        stored.forEachInline((bucket, key, row) -> {
            ObjectVersion version = row.version();
            String name = names.get(bucket);
            if (name != null && version.body() instanceof Inline body) {
                bytes.put(rowKey(body), body.ciphertext().toArray());
                known.addInline(body.key());
                var found =
                        new FoundVersion(
                                StreamOrigin.of(name, key, version.attributes()),
                                body.withoutCiphertext(),
                                version.modifiedMs());
                bySequence.add(Map.entry(row.sequence(), found));
            }
        });
        // Keep the order of a key's versions even if the gateways' clocks differ.
        bySequence.sort(Map.Entry.comparingByKey());
        Map<String, Long> latestMs = new HashMap<>();
        for (Map.Entry<Long, FoundVersion> entry : bySequence) {
            FoundVersion found = entry.getValue();
            long atMs = latestMs.merge(found.toString(), found.timestampMs(), Math::max);
            versions.add(new FoundVersion(found.origin(), found.body(), atMs));
        }
        stored.forEachCopy((bucket, key, row) -> {
            ObjectVersion version = row.version();
            String name = names.get(bucket);
            if (name != null) {
                copies.add(
                        new FoundVersion(
                                StreamOrigin.of(name, key, version.attributes()),
                                version.body(),
                                version.modifiedMs()));
            }
        });
        stored.forEachShared(
                names.keySet(),
                (bucket, key, row) -> {
                    ObjectVersion version = row.version();
                    ObjectBody body = version.body();
                    if (body instanceof Inline inline) {
                        bytes.put(rowKey(inline), inline.ciphertext().toArray());
                        body = inline.withoutCiphertext();
                    }
                    if (!(body instanceof ObjectBody.Streamed)) {
                        known.addShared(body.dataKeys().getFirst());
                    }
                    copies.add(
                            new FoundVersion(
                                    StreamOrigin.of(
                                            Objects.requireNonNull(names.get(bucket)),
                                            key,
                                            version.attributes()),
                                    body,
                                    version.modifiedMs()));
                });
        for (StoredVersions.PurgedKey purged : stored.purgedKeys()) {
            if (!purged.bucket().equals(SystemBucket.ID) && !purged.bucket().isRetained()) {
                known.addPurge(
                        names.get(purged.bucket()),
                        purged.key(),
                        purged.atMs(),
                        purged.remaining());
            }
        }
    }

    private StandaloneRocksStore store(String name, CloseableStack owner) {
        StandaloneRocksStore store = new StandaloneRocksStore(directory.resolve(name));
        owner.add(store::close);
        return store;
    }

    private static int partitionCount(RestorePlan plan, Topic<?> topic) {
        return plan.endOffsets().getOrDefault(topic.baseName(), List.of()).size();
    }

    private static Bytes rowKey(Inline body) {
        return Bytes.wrap(body.key().wrapped().toArray());
    }
}
