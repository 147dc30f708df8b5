package io.cyxcloud.s3.object;

import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CopyLease;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.StreamRange;
import io.cyxcloud.events.value.StreamSlice;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.s3.auth.AuthorizedBucket;
import io.cyxcloud.s3.body.DigestingSource;
import io.cyxcloud.s3.body.Upload;
import io.cyxcloud.s3.encryption.BodyEncryption;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.CopySource;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.VersionParameter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A copy by reference: the new object or part refers to slices of its source's streams. Its cost
 * depends on the number of the source's parts, but not on their size. {@link CopyLease} explains
 * why the streams still exist at the commit. Confined to the request's thread.
 */
public final class SharedCopy {
    /** A shorter range is rewritten, which is fast and does not keep a large stream alive. */
    private static final long RANGE_BYTES_MIN = 1 << 20;

    private static final int ATTEMPTS_MAX = 3;
    private static final int READ_BYTES = 64 << 10;

    private final Backend backend;
    private final BucketId sourceBucket;
    private final StoredBody source;
    private final Streamed body;
    private final CopyLease firstLease;

    private SharedCopy(
            Backend backend,
            BucketId sourceBucket,
            StoredBody source,
            Streamed body,
            CopyLease firstLease) {
        this.backend = backend;
        this.sourceBucket = sourceBucket;
        this.source = source;
        this.body = body;
        this.firstLease = firstLease;
    }

    /**
     * Returns the copy, or null if the bytes must be rewritten: they are inline or packed, or the
     * destination has another key, region or stored class.
     *
     * @param key the destination's encryption
     * @param storageClass the destination's class name
     * @param lengthBytes the number of bytes to copy
     */
    public static @Nullable SharedCopy of(
            S3Call call,
            CopySource source,
            VersionParameter.Found found,
            BodyEncryption key,
            String storageClass,
            long lengthBytes) {
        ObjectVersion from = found.row().version();
        CopyLease lease = found.copyLease();
        if (lease == null
                || !(from.body() instanceof Streamed body)
                || lengthBytes == 0
                || lengthBytes < Math.min(RANGE_BYTES_MIN, from.sizeBytes())
                || !key.isKeyOf(call, from)) {
            return null;
        }
        Backend backend = key.backend();
        BucketRow bucket =
                AuthorizedBucket.resolve(backend.metadata(), source.bucket()).orElse(null);
        if (bucket == null
                || !backend.regions().has(backend.regions().regionOf(bucket.location()))) {
            return null;
        }
        StorageClass stored =
                backend.regions()
                        .bind(
                                backend.classes().storedAs(from.attributes().storageClass()),
                                bucket.location());
        return stored.equals(call.placement(storageClass))
                ? new SharedCopy(
                        backend, bucket.bucket(), StoredBody.of(source, found.row()), body, lease)
                : null;
    }

    /**
     * Returns the ETag and checksums for a copy of the whole object. They are the source's, except
     * that composite CRCs become full-object ones, as in S3.
     *
     * @param required an algorithm whose full-object checksum is needed even if that takes a read
     */
    Upload.Digests objectDigests(@Nullable ChecksumAlgorithm required) throws IOException {
        ObjectVersion from = source.row().version();
        var known = new KnownDigests(from, 0, from.sizeBytes());
        if (required != null) {
            String checksum = known.checksum(required.name());
            return checksum == null
                    ? read(0, from.sizeBytes(), required)
                    : new Upload.Digests(from.etag(), Map.of(required.name(), checksum));
        }
        Map<String, String> checksums = new TreeMap<>(from.checksums());
        checksums.replaceAll((algorithm, stored) ->
                Objects.requireNonNullElse(known.checksum(algorithm), stored));
        return new Upload.Digests(from.etag(), checksums);
    }

    /**
     * Returns the ETag and checksum for a part.
     *
     * @param isRequired whether to read the range if its checksum is unknown, instead of omitting
     *     it
     */
    public Upload.Digests partDigests(
            long offset, long length, ChecksumAlgorithm algorithm, boolean isRequired)
            throws IOException {
        var known = new KnownDigests(source.row().version(), offset, length);
        String checksum = known.checksum(algorithm.name());
        if (checksum == null && isRequired) {
            return read(offset, length, algorithm);
        }
        return new Upload.Digests(
                known.etag(), checksum == null ? Map.of() : Map.of(algorithm.name(), checksum));
    }

    /**
     * Commits the whole source, with its parts.
     *
     * @param commit executes a command with the given streams
     * @return its reply, or null if nothing was committed and the bytes must be rewritten
     */
    @Nullable ObjectReply commitObject(Function<List<StreamManifest>, ObjectReply> commit) {
        return commit(
                lease -> {
                    long copyId = newCopyId();
                    return body.streams().stream()
                            .map(one ->
                                    slice(
                                            one,
                                            lease,
                                            new StreamSlice(
                                                    copyId,
                                                    lease.readMs(),
                                                    one.contentOffsetBytes(),
                                                    one.contentBytes(),
                                                    one.continuesPart())))
                            .toList();
                },
                commit);
    }

    /** Like {@link #commitObject}, for a range that becomes one part. */
    public @Nullable ObjectReply commitPart(
            long offset, long length, Function<List<StreamManifest>, ObjectReply> commit) {
        return commit(
                lease -> {
                    long copyId = newCopyId();
                    List<StreamManifest> slices = new ArrayList<>();
                    for (StreamRange piece : StreamRange.pieces(body.streams(), offset, length)) {
                        slices.add(
                                slice(
                                        piece.streams().getFirst(),
                                        lease,
                                        new StreamSlice(
                                                copyId,
                                                lease.readMs(),
                                                piece.offsetBytes(),
                                                piece.lengthBytes(),
                                                !slices.isEmpty())));
                    }
                    return slices;
                },
                commit);
    }

    private @Nullable ObjectReply commit(
            Function<CopyLease, List<StreamManifest>> slices,
            Function<List<StreamManifest>, ObjectReply> commit) {
        CopyLease lease = firstLease;
        for (int attempt = 1; lease != null; attempt++) {
            ObjectReply reply = commit.apply(slices.apply(lease));
            Rejection reason = reply instanceof ObjectRejected rejected ? rejected.reason() : null;
            if (reason != Rejection.LEASE_EXPIRED) {
                // An upload with too many slices. Any other cause also rejects the rewritten copy.
                return reason == Rejection.INVALID_ARGUMENT ? null : reply;
            }
            lease = attempt < ATTEMPTS_MAX ? renew() : null;
        }
        return null;
    }

    /** Returns a new lease, or null if the source no longer has the same streams. */
    private @Nullable CopyLease renew() {
        Metadata metadata = backend.metadata();
        metadata.advanceLogTime(sourceBucket, source.key());
        FoundVersion found = metadata.find(sourceBucket, source.key(), source.row().name());
        ObjectRow row = found.row();
        return row != null && row.version().body().equals(body) ? found.copyLease() : null;
    }

    private StreamManifest slice(StreamManifest stream, CopyLease lease, StreamSlice slice) {
        return stream.withKey(backend.writer().rewrap(stream.key()))
                .withLease(lease.endMs())
                .withSlice(slice);
    }

    private long newCopyId() {
        return backend.ids().get().getLeastSignificantBits() | Long.MIN_VALUE; // never 0
    }

    private Upload.Digests read(long offset, long length, ChecksumAlgorithm algorithm)
            throws IOException {
        return ObjectBodies.copy(
                backend,
                source,
                offset,
                length,
                bytes -> {
                    DigestingSource digesting = new DigestingSource(bytes, Set.of(algorithm));
                    ByteBuffer buffer = ByteBuffer.allocate(READ_BYTES);
                    while (digesting.read(buffer) >= 0) {
                        buffer.clear();
                    }
                    return digesting.digests();
                });
    }
}
