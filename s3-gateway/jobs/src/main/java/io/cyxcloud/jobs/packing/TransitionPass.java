package io.cyxcloud.jobs.packing;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.PackLabel;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.api.StreamCopier;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.pack.PackEntry;
import io.cyxcloud.ingest.pack.PackStore;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.MetadataResponse.StoredVersionsResponse;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.StoredVersion;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One search for due lifecycle transitions. A version whose bytes are already in the class that
 * stores its new name is only renamed. Otherwise its ciphertext is copied first, and one command
 * then changes both location and name, so a crash leaves at most a copy that nothing refers to. The
 * pass holds one page of versions, whose packs and streams it copies in parallel.
 *
 * <p>The {@link PartitionJobs job of a partition} moves only streams. A pack has members in many
 * partitions, whose jobs would all copy it.
 */
final class TransitionPass {
    /** Reads and writes packs, as {@link PackStore} does. */
    interface Packs extends PackBatch.Writer {
        /** Returns the ciphertext of some entries of one pack, in order. */
        List<byte[]> ciphertexts(List<Packed> entries) throws IOException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(TransitionPass.class);

    /** A new class name, and the class that stores its data in the bucket's region. */
    private record Target(String name, StorageClass rules) {}

    private record Move(StoredVersion stored, String bucket, Target target) {
        ObjectVersion version() {
            return stored.row().version();
        }

        StreamOrigin origin() {
            return StreamOrigin.of(
                    bucket, stored.key(), version().attributes().withStorageClass(target.name()));
        }

        RelocateData to(ObjectBody body) {
            return stored.relocateTo(new CommandId(UUID.randomUUID()), body)
                    .asTransitionTo(target.name());
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    private final PackerConfig config;
    private final Metadata metadata;
    private final Packs packs;
    private final StreamCopier copier;
    private final Map<BucketId, BucketRow> buckets;
    private final PackerCounts counts;
    private final TransitionSlots slots;

    /** Classes that could not be written. Their other transitions wait for the next pass. */
    private final Set<StorageClass> unwritable = ConcurrentHashMap.newKeySet();

    /**
     * Creates a pass.
     *
     * @param buckets the existing buckets; objects of a bucket that is missing are left for later
     */
    TransitionPass(
            PackerConfig config,
            Metadata metadata,
            Packs packs,
            StreamCopier copier,
            Map<BucketId, BucketRow> buckets,
            PackerCounts counts,
            TransitionSlots slots) {
        this.config = config;
        this.metadata = metadata;
        this.packs = packs;
        this.copier = copier;
        this.buckets = buckets;
        this.counts = counts;
        this.slots = slots;
    }

    /** Returns access to the packs of a store. */
    static Packs packsOf(PackStore store, Metadata metadata) {
        return new Packs() {
            @Override
            public List<Packed> write(StorageClass storageClass, List<PackEntry> entries)
                    throws InterruptedIOException {
                return store.write(storageClass, entries);
            }

            @Override
            public List<byte[]> ciphertexts(List<Packed> entries) throws IOException {
                StreamId pack = entries.getFirst().pack();
                List<ChunkLocation> found = metadata.chunks(pack, 0, 1);
                if (found.isEmpty()) {
                    throw new IOException("pack " + pack + " has no placement in the event log");
                }
                return store.ciphertexts(found.getFirst(), entries);
            }
        };
    }

    /** Returns whether the job of a partition, or else the main job, may find work. */
    static boolean hasWork(Metadata metadata, OptionalInt own) {
        if (own.isPresent()) {
            return isBusy(metadata, own.getAsInt());
        }
        return jobs(metadata).exist()
                || IntStream.range(0, metadata.objectPartitions())
                        .mapToObj(partition ->
                                metadata.dueTransitions(partition, metadata.logMs(), Bytes.EMPTY))
                        .anyMatch(page -> !page.versions().isEmpty() || page.next().size() > 0);
    }

    private static PartitionJobs jobs(Metadata metadata) {
        return new PartitionJobs(
                JobKind.TRANSITIONS, metadata, partition -> isBusy(metadata, partition));
    }

    private static boolean isBusy(Metadata metadata, int partition) {
        if (partition >= metadata.objectPartitions()) {
            return false;
        }
        var page = metadata.dueTransitions(partition, metadata.logMs(), Bytes.EMPTY);
        return page.next().size() > 0
                && page.versions().stream().anyMatch(TransitionPass::isStreamed);
    }

    private static boolean isStreamed(StoredVersion stored) {
        return stored.row().version().body() instanceof Streamed;
    }

    /** Runs such a job's pass. A version that fails is counted and left for the next one. */
    void run(OptionalInt own) throws IOException {
        if (own.isPresent()) {
            scan(own.getAsInt(), TransitionPass::isStreamed);
            return;
        }
        Set<Integer> quiet = jobs(metadata).divide(System.currentTimeMillis());
        for (int partition = 0; partition < metadata.objectPartitions(); partition++) {
            boolean isQuiet = quiet.contains(partition);
            scan(partition, stored -> isQuiet || !isStreamed(stored));
        }
    }

    private void scan(int partition, Predicate<StoredVersion> isOwn) throws IOException {
        Bytes cursor = Bytes.EMPTY;
        do {
            long beganNanos = System.nanoTime();
            StoredVersionsResponse page =
                    metadata.dueTransitions(partition, metadata.logMs(), cursor);
            cursor = page.next();
            process(moves(page.versions().stream().filter(isOwn).toList()));
            slots.pause(beganNanos);
        } while (cursor.size() > 0);
    }

    private List<Move> moves(List<StoredVersion> versions) {
        List<Move> moves = new ArrayList<>();
        for (StoredVersion stored : versions) {
            BucketRow bucket = buckets.get(stored.bucket());
            String name = stored.dueClass();
            if (name != null
                    && bucket != null
                    && config.regions().has(config.regions().regionOf(bucket.location()))) {
                var target = new Target(name, config.placement(name, bucket.location()));
                moves.add(new Move(stored, bucket.name(), target));
            }
        }
        return moves;
    }

    private void process(List<Move> moves) throws IOException {
        List<RelocateData> renames = new ArrayList<>();
        Map<Target, PackBatch> inline = new HashMap<>();
        Map<StreamId, List<Move>> byPack = new LinkedHashMap<>();
        Map<Move, Streamed> streamed = new LinkedHashMap<>();
        for (Move move : moves) {
            attempt(
                    move,
                    () -> {
                        switch (move.version().body()) {
                            case Inline body when isInPlace(move) ->
                                    renames.add(move.to(body.withoutCiphertext()));
                            case ObjectBody body when isInPlace(move) -> renames.add(move.to(body));
                            case Inline body ->
                                    pack(inline, move, body.key(), body.ciphertext().toArray());
                            case Packed body ->
                                    byPack.computeIfAbsent(body.pack(), _ -> new ArrayList<>())
                                            .add(move);
                            case Streamed body -> streamed.put(move, body);
                        }
                    });
        }
        flush(inline);
        commit(renames);
        slots.forEach(
                byPack.entrySet(),
                pack ->
                        attempt(
                                pack.getValue().getFirst(),
                                () -> repack(pack.getKey(), pack.getValue())));
        slots.forEach(
                streamed.entrySet(),
                one -> attempt(one.getKey(), () -> copy(one.getKey(), one.getValue())));
    }

    /** Looks at the stored bytes, because the mapping may have changed since they were written. */
    private boolean isInPlace(Move move) {
        StorageClass rules = move.target().rules();
        return switch (move.version().body()) {
            // The packer may be moving these bytes to the class of their old name.
            case Inline body ->
                    body.lengthBytes() == 0
                            || config.classes()
                                    .storedAs(move.version().attributes().storageClass())
                                    .name()
                                    .equals(rules.name());
            case Packed body -> body.shape().storageClass().equals(rules.name());
            // A copy of a whole stream would hide its other bytes from their owner's purge.
            case Streamed body -> !body.hasOnlyWholeStreams() || copier.isStoredAs(body, rules);
        };
    }

    /** Moves all due members of a pack, because reading one of them reads the whole pack. */
    private void repack(StreamId pack, List<Move> found) throws IOException {
        if (found.stream().allMatch(this::isBlocked)) {
            return;
        }
        long beganNanos = System.nanoTime();
        Map<VersionId, Move> members = new LinkedHashMap<>();
        moves(metadata.packMembers(List.of(pack)))
                .forEach(move -> members.put(move.version().id(), move));
        // The page may be older than PackStore.HOLD_MAX, so a purge would not wait for its copy.
        for (Move move : found) {
            if (!members.containsKey(move.version().id()) && isCurrent(move)) {
                members.put(move.version().id(), move);
            }
        }
        List<Move> moves = members.values().stream().filter(move -> !isInPlace(move)).toList();
        if (moves.isEmpty()) {
            return;
        }
        List<Packed> entries = moves.stream().map(move -> (Packed) move.version().body()).toList();
        List<byte[]> ciphertexts = packs.ciphertexts(entries);
        Map<Target, PackBatch> batches = new HashMap<>();
        for (int i = 0; i < moves.size(); i++) {
            pack(batches, moves.get(i), entries.get(i).key(), ciphertexts.get(i));
        }
        flush(batches);
        slots.pause(beganNanos);
    }

    private void pack(Map<Target, PackBatch> batches, Move move, WrappedKey key, byte[] ciphertext)
            throws IOException {
        if (isBlocked(move)) {
            return;
        }
        ObjectVersion version = move.version();
        var label =
                new PackLabel(
                        move.origin(),
                        key,
                        Math.toIntExact(version.sizeBytes()),
                        version.modifiedMs());
        batches.computeIfAbsent(move.target(), this::newBatch)
                .add(move.stored(), new PackEntry(label, Unpooled.wrappedBuffer(ciphertext)));
    }

    private PackBatch newBatch(Target target) {
        return new PackBatch(
                target.rules(),
                config.packBytesMax(),
                packs,
                commands ->
                        metadata.relocate(
                                commands.stream()
                                        .map(one -> one.asTransitionTo(target.name()))
                                        .toList()),
                counts);
    }

    private void copy(Move move, Streamed body) throws IOException {
        if (isBlocked(move) || !isCurrent(move)) {
            return;
        }
        long[] beganNanos = {System.nanoTime()};
        Streamed copy =
                copier.copy(
                        body,
                        move.target().rules(),
                        move.origin(),
                        move.version().modifiedMs(),
                        sizeBytes -> {
                            counts.bytes().add(sizeBytes);
                            slots.pause(beganNanos[0]);
                            beganNanos[0] = System.nanoTime();
                        });
        if (!isCurrent(move)) {
            copier.abandon(copy); // The version may have been purged, so its copy must not linger.
        } else {
            // After a rejection the copy is left to its lease, in case a retry hid an acceptance.
            commit(List.of(move.to(copy)));
        }
    }

    /** Returns whether the version still exists, and has not moved. */
    private boolean isCurrent(Move move) {
        StoredVersion stored = move.stored();
        ObjectRow now = metadata.find(stored.bucket(), stored.key(), stored.row().name()).row();
        return now != null
                && now.id().equals(stored.row().id())
                && Objects.equals(
                        now.version().body().firstStream(), move.version().body().firstStream());
    }

    private void commit(List<RelocateData> commands) {
        for (ObjectReply reply : metadata.relocate(commands)) {
            if (!(reply instanceof ObjectReply.ObjectRejected)) {
                counts.versions().increment();
            }
        }
    }

    private boolean isBlocked(Move move) {
        return unwritable.contains(move.target().rules());
    }

    private void attempt(Move move, Step step) throws IOException {
        try {
            step.run();
        } catch (InterruptedIOException
                | LogUnavailableException
                | MetadataUnavailableException e) {
            throw e; // No other version can move either.
        } catch (IOException | RuntimeException e) {
            if (e instanceof IngestException failure
                    && (failure.kind() == IngestException.Kind.TOO_FEW_DISKS
                            || failure.kind() == IngestException.Kind.STORAGE_FULL)) {
                unwritable.add(move.target().rules());
            }
            counts.addFailure(e);
            LOG.warn(
                    "cannot move version {} in bucket {} to {}; retrying later: {}",
                    move.version().id(),
                    move.bucket(),
                    move.target().name(),
                    e.toString());
        }
    }

    private void flush(Map<Target, PackBatch> batches) throws InterruptedIOException {
        for (Map.Entry<Target, PackBatch> batch : batches.entrySet()) {
            batch.getValue().flush();
            if (batch.getValue().hasFailed()) {
                unwritable.add(batch.getKey().rules());
            }
        }
    }
}
