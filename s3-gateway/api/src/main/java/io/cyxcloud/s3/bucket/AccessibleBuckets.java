package io.cyxcloud.s3.bucket;

import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.auth.RequestAuthorizer;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.policy.core.Sharing;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.request.S3Call;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the buckets that a caller owns or may use, sorted by name. It merges the caller's own
 * buckets, those that name it or its account, and those that its identity policies may cover. Other
 * buckets cost nothing. Used by one thread.
 */
final class AccessibleBuckets {
    /** The number of buckets whose policies are read concurrently. */
    private static final int BATCH_SIZE = 32;

    /**
     * A bucket that may be accessible.
     *
     * @param named whether its policy or ACL may concern the caller
     */
    private record Candidate(BucketRow row, boolean named) {}

    private final Credential caller;
    private final RequestAuthorizer authorizer;
    private final Metadata metadata;
    private final FindBuckets range;
    private final List<BucketCursor> unnamed = new ArrayList<>();
    private final List<BucketCursor> granting = new ArrayList<>();
    private final List<BucketCursor> denying = new ArrayList<>();

    /**
     * Prepares the queries.
     *
     * @param range the prefix, start and page size of all queries
     */
    AccessibleBuckets(S3Call call, FindBuckets range) {
        this.caller = call.caller();
        this.authorizer = call.authorizer();
        this.metadata = call.backend().metadata();
        this.range = range;
        if (caller.root()) {
            unnamed.add(cursor(null, null));
            return;
        }
        if (!caller.requester().isMember()) {
            unnamed.add(cursor(caller.account(), null));
        }
        Sharing.grantKeys(caller.ownerId(), caller.account())
                .forEach(key -> granting.add(cursor(null, key)));
        List<FindBuckets> covered = coveredByIdentity();
        if (!covered.isEmpty()) {
            unnamed.add(new BucketCursor(metadata, covered));
            Sharing.denyKeys(caller.ownerId(), caller.account())
                    .forEach(key -> denying.add(cursor(null, key)));
        }
    }

    private BucketCursor cursor(@Nullable String owner, @Nullable String indexKey) {
        return new BucketCursor(
                metadata,
                List.of(
                        new FindBuckets(
                                range.prefix(), range.after(), owner, range.countMax(), indexKey)));
    }

    private List<FindBuckets> coveredByIdentity() {
        String requested = range.prefix();
        return Sharing.namePrefixes(caller.policies()).stream()
                .filter(prefix -> prefix.startsWith(requested) || requested.startsWith(prefix))
                .map(prefix -> prefix.startsWith(requested) ? prefix : requested)
                .map(prefix -> new FindBuckets(prefix, range.after(), null, range.countMax()))
                .toList();
    }

    /** Returns the first {@code countMax} accessible buckets that pass a filter. */
    List<BucketRow> first(int countMax, Predicate<BucketRow> filter) {
        List<BucketRow> found = new ArrayList<>();
        List<Candidate> batch = new ArrayList<>();
        while (found.size() < countMax) {
            Candidate next = next();
            if (next != null && filter.test(next.row())) {
                batch.add(next);
            }
            if (next == null || batch.size() == Math.min(BATCH_SIZE, countMax - found.size())) {
                found.addAll(accessible(batch));
                batch.clear();
            }
            if (next == null) {
                break;
            }
        }
        return found;
    }

    private @Nullable Candidate next() {
        BucketRow row =
                Stream.concat(unnamed.stream(), granting.stream())
                        .flatMap(cursor -> Stream.ofNullable(cursor.peek()))
                        .min(Comparator.comparing(BucketRow::name))
                        .orElse(null);
        if (row == null) {
            return null;
        }
        var _ = skipPast(unnamed, row);
        boolean granted = skipPast(granting, row);
        boolean denied = skipPast(denying, row);
        return new Candidate(row, granted || denied);
    }

    private static boolean skipPast(List<BucketCursor> cursors, BucketRow row) {
        boolean any = false;
        for (BucketCursor cursor : cursors) {
            any |= cursor.skipPast(row.name());
        }
        return any;
    }

    private List<BucketRow> accessible(List<Candidate> batch) {
        Stream<Optional<BucketRow>> checked =
                batch.stream().anyMatch(Candidate::named)
                        ? batch.stream().gather(Gatherers.mapConcurrent(BATCH_SIZE, this::check))
                        : batch.stream().map(this::check);
        return checked.flatMap(Optional::stream).toList();
    }

    private Optional<BucketRow> check(Candidate candidate) {
        try {
            return Optional.of(candidate.row())
                    .filter(row ->
                            row.owner().equals(caller.ownerId())
                                    || authorizer.mayUse(row, candidate.named()));
        } catch (S3Exception e) {
            if (e.error() != S3Error.MALFORMED_POLICY) {
                throw e;
            }
            return Optional.empty(); // a policy that cannot be read admits nobody
        }
    }
}
