package io.cyxcloud.jobs.migration;

import io.cyxcloud.events.object.Attribute;
import io.cyxcloud.events.object.AttributePath;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.ObjectName;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.api.BodySink;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.copy.Retries;
import io.cyxcloud.jobs.copy.VersionReader;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.copy.core.ListingPage;
import io.cyxcloud.jobs.migration.core.MergedListing;
import io.cyxcloud.jobs.migration.core.MigrationProgress;
import io.cyxcloud.jobs.migration.core.RunMode;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.jobs.s3client.http.ResponseStream;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.request.ReadThrough;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The source of a read-through migration, for one request. */
record AttachedSource(
        ReadThroughSources sources, Metadata metadata, BucketRow bucket, Migration migration)
        implements ReadThrough.Source {
    private static final Logger LOG = LoggerFactory.getLogger(AttachedSource.class);
    private static final int BUFFER_BYTES = 64 << 10;
    private static final Set<Attribute> SHOWN =
            Set.of(Attribute.TAGS, Attribute.RETENTION, Attribute.LEGAL_HOLD);

    /** Any size that makes a valid manifest. */
    private static final int CHUNK_BYTES = 64 << 20;

    @Override
    public long epoch() {
        return migration.job().lease().epoch();
    }

    @Override
    public boolean isCopied() {
        return migration.hasCopiedAll();
    }

    @Override
    public FoundVersion find(String key) {
        boolean isClaimed = isClaimed(key);
        FoundVersion local = metadata.find(bucket.bucket(), key, null);
        if (isClaimed) {
            return local;
        }
        try {
            RemoteBucket remote = remote();
            Headers head = new SourceKeys(remote).head(key);
            if (head == null) {
                if (remote.head("") == null) {
                    throw new ProtocolException("the source no longer has the bucket");
                }
                return local.row() == null ? local : found(null);
            }
            ListedKeyVersion version = RemoteBucket.described(key, null, head);
            ObjectVersion copy = local.row() == null ? null : local.row().version();
            if (copy != null
                    && version.isSameAs(
                            new ListedKeyVersion(
                                    key,
                                    null,
                                    false,
                                    true,
                                    copy.etag(),
                                    copy.sizeBytes(),
                                    copy.modifiedMs()))) {
                return local;
            }
            if (version.modifiedMs() <= local().purgedMs(key)) {
                return local;
            }
            return found(
                    row(
                            version,
                            VersionReader.read(remote, version, head, SHOWN::contains)
                                    .requireReadable()
                                    .carried(AttributePath.MIGRATE)));
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private static FoundVersion found(@Nullable ObjectRow row) {
        return new FoundVersion(row, null, false, null, 0, List.of(), null);
    }

    private static ObjectRow row(ListedKeyVersion listed, ObjectAttributes attributes) {
        long size = listed.sizeBytes();
        var stream =
                StreamManifest.uniform(
                        REMOTE,
                        size == 0 ? 0 : CHUNK_BYTES,
                        Math.toIntExact(Math.ceilDiv(size, CHUNK_BYTES)),
                        size,
                        new WrappedKey(
                                "",
                                Bytes.EMPTY,
                                Bytes.copyOf(new byte[WrappedKey.NONCE_PREFIX_BYTES])));
        var version =
                new ObjectVersion(
                        new ObjectIdentity(new VersionId(REMOTE.value()), listed.modifiedMs()),
                        ObjectContent.withoutParts(
                                listed.etag(), Map.of(), new ObjectBody.Streamed(List.of(stream))),
                        attributes.withStorageClass(ObjectAttributes.DEFAULT.storageClass()));
        return new ObjectRow(version, new CommandId(REMOTE.value()), null, 0, true, 0, null, null);
    }

    @Override
    public void read(String key, ObjectVersion version, long offset, long length, BodySink sink)
            throws IOException {
        if (length == 0) {
            return;
        }
        try (ResponseStream body = open(key, version, offset, length)) {
            for (long left = length; left > 0; ) {
                byte[] piece = body.readNBytes((int) Math.min(left, BUFFER_BYTES));
                if (piece.length == 0) {
                    throw failure(new EOFException("the object ended early"));
                }
                left -= piece.length;
                sink.write(Unpooled.wrappedBuffer(piece));
            }
        }
    }

    private ResponseStream open(String key, ObjectVersion version, long offset, long length) {
        try {
            RemoteBucket remote = remote();
            ResponseStream body =
                    remote.client()
                            .open(
                                    remote.request("GET", key)
                                            .withHeaders(
                                                    Map.of(
                                                            "range",
                                                            "bytes="
                                                                    + offset
                                                                    + "-"
                                                                    + (offset + length - 1),
                                                            "if-match",
                                                            '"' + version.etag() + '"')));
            if (offset > 0
                    && !Objects.toString(body.headers().first("content-range"))
                            .startsWith("bytes " + offset + "-")) {
                body.close();
                throw new ProtocolException("the source ignored the range");
            }
            return body;
        } catch (IOException e) {
            throw failure(e);
        }
    }

    @Override
    public ObjectPage list(ListQuery query) {
        return new MergedListing(
                        this::listRemote, metadata::claims, metadata::purgedKeys, metadata::list)
                .page(query);
    }

    private ObjectPage listRemote(ListQuery query) {
        return listRemote(query, query.startAfter());
    }

    /** Lists from a position at or before the query's. */
    private ObjectPage listRemote(ListQuery query, String after) {
        Map<String, String> position =
                new TreeMap<>(Map.of("delimiter", query.delimiter(), "start-after", after));
        position.values().removeIf(String::isEmpty);
        try {
            RemoteBucket remote = new RemoteBucket(remote().client(), bucket.name(), false, false);
            while (true) {
                ListingPage page = remote.page(query.prefix(), position, query.keysMax());
                Optional<ObjectPage> usable =
                        MergedListing.ofSource(
                                query,
                                after.equals(query.startAfter())
                                        ? page
                                        : MergedListing.after(query.startAfter(), page));
                if (usable.isPresent()) {
                    return usable.get();
                }

                position.putAll(page.next());
            }
        } catch (IOException e) {
            if (!SourceKeys.isInvalidName(e)) {
                throw failure(e);
            }
            // Either no key can have the prefix, or the source rejects only the position.
            String earlier = SourceKeys.beforeDotSegment(after);
            return after.isEmpty()
                    ? ObjectPage.EMPTY
                    : listRemote(query, earlier.equals(after) ? "" : earlier);
        } catch (IllegalArgumentException e) {
            throw failure(new ProtocolException(e.getMessage()));
        }
    }

    @Override
    public void pull(String key) {
        try {
            if (!isClaimed(key)) {
                sources.pulls().await(new ObjectName(bucket.bucket(), key), this::copy);
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private void copy(String key) throws IOException {
        RunLedger ledger = new RunLedger(bucket.name(), MigrationProgress.START, _ -> {}, _ -> {});
        ledger.targetOfPull(local());
        RemoteBucket remote = remote();
        new KeyMigration(
                        remote,
                        new RemoteBucket(sources.own(), bucket.name(), true, remote.locked()),
                        RunMode.COPY,
                        true,
                        ledger)
                .pull(key);
    }

    private boolean isClaimed(String key) {
        return local().isClaimed(key);
    }

    private LocalBucket local() {
        return new LocalBucket(metadata, sources.keys(), bucket);
    }

    private RemoteBucket remote() throws IOException {
        return sources.remote(bucket.name(), migration);
    }

    /** The cause can name internal addresses, so only the log has it. */
    private S3Exception failure(IOException cause) {
        LOG.warn(
                "cannot read {} from {}: {}",
                bucket.name(),
                migration.plan().endpoint(),
                cause.getMessage());
        if (cause instanceof RejectedRequestException refused
                && refused.code().equals(S3Error.QUOTA_EXCEEDED.code())) {
            return S3Error.QUOTA_EXCEEDED.failure(
                    "The key must first be copied from the migration's source, which would exceed the quota.");
        }
        if (mayPass(cause)) {
            return S3Error.SERVICE_UNAVAILABLE.failure(
                    "The bucket is being migrated, and its source cannot be read. The gateway's log has the cause.");
        }
        String reason =
                cause instanceof RejectedRequestException rejected
                        ? "HTTP %d %s".formatted(rejected.status(), rejected.code()).strip()
                        : "an unusable response";
        return S3Error.INVALID_BUCKET_STATE.failure(
                "The bucket is being migrated, and this cannot be taken from its source (%s). The gateway's log has the cause."
                        .formatted(reason));
    }

    /** Returns whether a retry may succeed, also after a race with a write or on a full disk. */
    private static boolean mayPass(IOException failure) {
        return Retries.isTransient(failure)
                || (failure instanceof RejectedRequestException rejected
                        && Set.of(404, 412, 507).contains(rejected.status())
                        && !rejected.code().equals("NoSuchBucket"));
    }
}
