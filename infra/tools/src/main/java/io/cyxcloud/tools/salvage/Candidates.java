package io.cyxcloud.tools.salvage;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.PackLabel;
import io.cyxcloud.events.object.StreamLabel;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.runtime.process.ProgressLines;
import io.cyxcloud.runtime.scratch.Scratch;
import io.cyxcloud.runtime.scratch.ScratchCodec;
import io.cyxcloud.runtime.scratch.ScratchTable;
import io.cyxcloud.tools.salvage.core.Candidate;
import io.cyxcloud.tools.salvage.core.Candidate.Source;
import io.cyxcloud.tools.salvage.core.FoundStream;
import io.cyxcloud.tools.salvage.core.FoundVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Joins what the disks and the log's backup say about each version, by sorting it in scratch space.
 * The order is by object key and then data key, without the bucket, because a fork shares both with
 * its source. Streams must be added before shared versions. Thread-safe.
 */
final class Candidates {
    private static final ScratchCodec<StreamOrigin> ORIGIN = ScratchCodec.of(StreamOrigin.class);
    private static final ScratchCodec<ObjectBody> BODY = ScratchCodec.of(ObjectBody.class);
    private static final ScratchCodec<StreamLabel> LABEL = ScratchCodec.of(StreamLabel.class);
    private static final ScratchCodec<StreamManifest> MANIFEST =
            ScratchCodec.of(StreamManifest.class);

    static final ScratchCodec<FoundVersion> VERSION =
            new ScratchCodec<>(
                    (out, one) -> {
                        ORIGIN.writer().write(out, one.origin());
                        BODY.writer().write(out, one.body());
                        out.writeLong(one.timestampMs());
                    },
                    in ->
                            new FoundVersion(
                                    ORIGIN.reader().read(in),
                                    BODY.reader().read(in),
                                    in.readLong()));
    private static final ScratchCodec<Candidate> CANDIDATE =
            new ScratchCodec<>(
                    (out, one) -> {
                        VERSION.writer().write(out, one.version());
                        out.writeUTF(one.source().name());
                        out.writeLong(one.number());
                    },
                    in ->
                            new Candidate(
                                    VERSION.reader().read(in),
                                    Source.valueOf(in.readUTF()),
                                    in.readLong()));
    private static final ScratchCodec<FoundStream> STREAM =
            new ScratchCodec<>(
                    (out, one) -> {
                        MANIFEST.writer().write(out, one.manifest());
                        LABEL.writer().write(out, one.label());
                    },
                    in -> new FoundStream(MANIFEST.reader().read(in), LABEL.reader().read(in)));

    /** Stands for a bucket that no longer exists, so that its name is unknown. */
    static final String ANY_BUCKET = "";

    private final AtomicLong count = new AtomicLong();
    private final ScratchTable<Candidate> candidates;
    private final ScratchTable<FoundStream> streams;

    /** Has every stream. A copy's uploaded parts alone would make an object that lacks others. */
    private final ScratchTable<Boolean> isPartOfCopy;

    private final ScratchTable<Long> purgedMs;
    private final ScratchTable<Boolean> spared;

    Candidates(Scratch scratch) {
        candidates = scratch.table(CANDIDATE);
        streams = scratch.table(STREAM);
        isPartOfCopy = scratch.table(ScratchCodec.FLAG);
        purgedMs = scratch.table(ScratchCodec.LONG);
        spared = scratch.table(ScratchCodec.FLAG);
    }

    void addStream(FoundStream stream) {
        streams.put(stream, writeId(stream), stream.manifest().stream().value());
        isPartOfCopy.put(false, stream.manifest().stream().value());
    }

    private static UUID writeId(FoundStream stream) {
        UploadId upload = stream.label().origin().upload();
        return upload == null ? stream.manifest().stream().value() : upload.value();
    }

    /** Adds a pack's entry, unless its label names no object. */
    void addEntry(PackLabel label, ObjectBody.Packed body) {
        if (label.origin() != null) {
            add(new FoundVersion(label.origin(), body, label.atMs()), Source.PACK);
        }
    }

    void addInline(FoundVersion version) {
        add(version, Source.INLINE);
    }

    /** Adds an existing copy or version of a fork, if all its streams were found. */
    void addShared(FoundVersion version) {
        if (!(version.body() instanceof ObjectBody.Streamed body)) {
            spared.put(true, version.origin().key(), version.dataId());
        } else if (body.streams().stream()
                .anyMatch(one ->
                        one.chunkCount() > 0 && !isPartOfCopy.hasKey(one.stream().value()))) {
            return;
        } else if (body.isCopy()) {
            uploaded(body).forEach(one -> isPartOfCopy.put(true, one.stream().value()));
        }
        add(version, Source.SHARED);
    }

    /**
     * Adds the latest purge of a key. The shards of its versions remain until it has completed.
     *
     * @param atMs Unix ms
     * @param remaining the bodies of the key's versions that still exist
     */
    synchronized void addPurge(String bucket, String key, long atMs, List<ObjectBody> remaining) {
        purgedMs.put(Math.max(atMs, purgedMs(bucket, key)), key, bucket);
        remaining.stream().flatMap(Candidates::ownDataIds).forEach(id -> spared.put(true, key, id));
    }

    private void add(FoundVersion version, Source source) {
        add(new Candidate(version, source, count.getAndIncrement()));
    }

    private void add(Candidate one) {
        candidates.put(one, one.version().origin().key(), one.version().dataId(), one.number());
    }

    /** Passes each version that is not purged to the sink, sorted by key. Call it once. */
    void forEachVersion(Consumer<String> progress, Consumer<Candidate> sink) {
        ProgressLines sorted = new ProgressLines(progress, "labels and rows sorted");
        for (ScratchTable<FoundStream> write : streams.groups(Candidates::writeId)) {
            Stream<FoundStream> own =
                    write.stream()
                            .filter(one ->
                                    !isPartOfCopy
                                            .find(one.manifest().stream().value())
                                            .orElseThrow());
            Candidate.ofStreams(own, count.getAndIncrement()).ifPresent(this::add);
            sorted.increment();
        }
        List<Candidate> same = new ArrayList<>();
        Runnable flush =
                () -> {
                    Candidate.distinct(same).stream()
                            .filter(one -> !isPurged(one.version()))
                            .forEach(sink);
                    same.clear();
                };
        for (Candidate one : candidates) {
            if (!same.isEmpty() && !hasSameData(same.getFirst().version(), one.version())) {
                flush.run();
            }
            same.add(one);
            sorted.increment();
        }
        flush.run();
    }

    private static boolean hasSameData(FoundVersion one, FoundVersion other) {
        return one.dataId() == other.dataId() && one.origin().key().equals(other.origin().key());
    }

    /** Returns every place where a packed version's entry was found, the newest first. */
    List<ObjectBody.Packed> entriesOf(FoundVersion version) {
        return candidates.under(version.origin().key(), version.dataId()).stream()
                .filter(one -> one.source() == Source.PACK)
                .sorted(Candidate.OLDEST_FIRST.reversed())
                .map(one -> (ObjectBody.Packed) one.version().body())
                .toList();
    }

    /** Returns whether a version was written before a purge of its key, and no longer exists. */
    private boolean isPurged(FoundVersion version) {
        if (version.body() instanceof ObjectBody.Streamed body && body.isCopy()) {
            return false; // Only the metadata's existing versions are found as copies.
        }
        String key = version.origin().key();
        long atMs = Math.max(purgedMs(version.origin().bucket(), key), purgedMs(ANY_BUCKET, key));
        return version.timestampMs() <= atMs
                && ownDataIds(version.body()).noneMatch(id -> spared.hasKey(key, id));
    }

    private long purgedMs(String bucket, String key) {
        return purgedMs.find(key, bucket).orElse(-1L);
    }

    /** A copy does not spare its source. */
    private static Stream<Long> ownDataIds(ObjectBody body) {
        Stream<WrappedKey> keys =
                body instanceof ObjectBody.Streamed all
                        ? uploaded(all).map(StreamManifest::key)
                        : body.dataKeys().stream();
        return keys.map(FoundVersion::idOf);
    }

    private static Stream<StreamManifest> uploaded(ObjectBody.Streamed body) {
        return body.streams().stream().filter(one -> one.slice() == null);
    }
}
