package io.cyxcloud.s3.object;

import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.s3.auth.AuthorizedBucket;
import io.cyxcloud.s3.body.DigestingSource;
import io.cyxcloud.s3.encryption.BodyEncryption;
import io.cyxcloud.s3.encryption.core.CustomerKey;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.CopySource;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.VersionParameter;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Copies the annotations of CopyObject's source. Their texts are rewritten with the key of the
 * copy, and the copy's commit carries all of them, so it has all or does not exist. Used by one
 * thread at a time.
 */
final class AnnotationCopy {
    /** Concurrent writes share packs. Each holds up to 1 MiB. */
    private static final int CONCURRENCY = 8;

    /** With 1,000 annotations of about 1 KiB each, the commit stays within the record limit. */
    private static final int INLINE_BYTES_MAX = 256 << 10;

    private final S3Call call;
    private final CopySource source;
    private final AnnotatedVersion from;
    private final long sizeBytes;

    private AnnotationCopy(S3Call call, CopySource source, AnnotatedVersion from) {
        this.call = call;
        this.source = source;
        this.from = from;
        this.sizeBytes = from.rows().stream().mapToLong(row -> row.annotation().sizeBytes()).sum();
    }

    /**
     * Looks up and authorizes the source, with its annotations unless the request excludes them.
     *
     * @throws S3Exception as {@link CopySupport#find}; InvalidRequest for an SSE-C destination;
     *     QuotaExceeded
     */
    static AnnotationCopy find(S3Call call, CopySource source) {
        boolean isExcluded =
                "EXCLUDE"
                        .equalsIgnoreCase(
                                call.headers().first("x-amz-object-annotation-directive"));
        AnnotatedVersion from =
                AnnotatedVersion.find(
                        () -> CopySupport.find(call, source),
                        row ->
                                isExcluded
                                        ? Optional.of(List.of())
                                        : query(call, source, row, null));
        AnnotationCopy copy = new AnnotationCopy(call, source, from);
        if (!from.rows().isEmpty()) {
            call.authorizeAnnotationCopy(source, from.found().row().version().attributes().tags());
            if (CustomerKey.of(call.headers()) != null) {
                throw S3Error.INVALID_REQUEST.failure(
                        "An object that is encrypted with SSE-C cannot have annotations. Send x-amz-object-annotation-directive: EXCLUDE.");
            }
            call.reserveQuota(0, copy.sizeBytes);
        }
        return copy;
    }

    private static Optional<List<AnnotationRow>> query(
            S3Call call, CopySource source, ObjectRow row, @Nullable String name) {
        Metadata metadata = call.backend().metadata();
        return AuthorizedBucket.resolve(metadata, source.bucket())
                .flatMap(bucket -> metadata.annotations(bucket.bucket(), source.key(), row, name));
    }

    /** Returns the source version. */
    VersionParameter.Found found() {
        return from.found();
    }

    /**
     * Stores the texts for the copy, and returns the annotations to commit with it.
     *
     * @throws S3Exception SlowDown if an annotation of the source changed meanwhile
     */
    List<Annotation> write(BodyEncryption key, String storageClass) throws IOException {
        if (from.rows().isEmpty()) {
            return List.of();
        }
        Backend writing = key.backend();
        StorageClass placement = call.placement(storageClass);
        List<Annotation> copies = new ArrayList<>();
        try (ExecutorService threads =
                Executors.newFixedThreadPool(
                        CONCURRENCY, Thread.ofVirtual().name("copy-annotations").factory())) {
            List<Future<Annotation>> results =
                    from.rows().stream()
                            .map(row ->
                                    threads.submit(() ->
                                            copy(withText(row), writing, storageClass, placement)))
                            .toList();
            try {
                for (Future<Annotation> result : results) {
                    copies.add(await(result));
                }
            } finally {
                results.forEach(result -> result.cancel(false));
            }
        }
        return List.copyOf(copies);
    }

    /** A listing has no inline bytes. */
    private AnnotationRow withText(AnnotationRow listed) {
        if (!(listed.annotation().body() instanceof ObjectBody.Inline)) {
            return listed;
        }
        return query(call, source, from.found().row(), listed.annotation().name()).stream()
                .flatMap(List::stream)
                .filter(row -> row.id().equals(listed.id()))
                .findFirst()
                .orElseThrow(VersionUpdate::changedConcurrently);
    }

    private Annotation copy(
            AnnotationRow row, Backend writing, String storageClass, StorageClass placement)
            throws IOException {
        Annotation old = row.annotation();
        Set<ChecksumAlgorithm> algorithms = CopySupport.algorithms(call, old.checksums().keySet());
        return ObjectBodies.copy(
                BodyEncryption.ofManaged(call, row.encryption()).backend(),
                StoredBody.of(source, row.text()),
                0,
                old.sizeBytes(),
                text -> {
                    DigestingSource digesting = new DigestingSource(text, algorithms);
                    ObjectBody body =
                            sizeBytes <= INLINE_BYTES_MAX
                                    ? ObjectBodies.store(
                                            writing, placement, digesting, old.sizeBytes())
                                    : ObjectBodies.storeOnDisks(
                                            writing, placement, digesting, old.sizeBytes());
                    return new Annotation(
                            writing.versionId(),
                            old.name(),
                            old.etag(),
                            writing.nowMs().getAsLong(),
                            storageClass,
                            digesting.digests().checksums(),
                            body);
                });
    }

    private static Annotation await(Future<Annotation> result) throws IOException {
        try {
            return result.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while copying annotations");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw e.getCause() instanceof RuntimeException failure
                    ? failure
                    : new IllegalStateException(e.getCause());
        }
    }
}
