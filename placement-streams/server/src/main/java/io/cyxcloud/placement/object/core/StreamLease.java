package io.cyxcloud.placement.object.core;

import static io.cyxcloud.placement.object.core.ObjectDecider.rejected;

import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.CommitPart;
import io.cyxcloud.events.object.ObjectCommand.PutAnnotation;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.value.CopyLease;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.StreamSlice;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Rejects the commit of a stream whose lease had expired when the command was appended, because its
 * shards may already be deleted. The writer records the lease end in the manifest and in every
 * placement, and the check uses log time. Every replay therefore decides the same, regardless of
 * configuration.
 */
public final class StreamLease {
    private StreamLease() {}

    /**
     * Returns the decision, or a rejection if it would commit a stream whose lease has expired.
     *
     * @param timeMs the partition's log time at the command, Unix ms
     * @param isRevoked whether a purge has ended the lease of a stream's writer. Restores and
     *     copies have their own leases, on a stream that was committed before that.
     */
    public static Decision<ObjectEvent, ObjectReply> guard(
            Decision<ObjectEvent, ObjectReply> decision,
            ObjectCommand command,
            long timeMs,
            Predicate<StreamId> isRevoked) {
        if (decision.events().isEmpty()) {
            return decision; // Already rejected, or a retry of a commit that arrived in time.
        }
        Predicate<StreamId> isFenced = isRestore(command) ? _ -> false : isRevoked;
        Decision<ObjectEvent, ObjectReply> guarded =
                guardBody(decision, newBody(command), timeMs, isFenced);
        if (command instanceof CommitObject commit) {
            for (Annotation annotation : commit.annotations()) {
                guarded = guardBody(guarded, annotation.body(), timeMs, isFenced);
            }
        }
        return guarded;
    }

    private static Decision<ObjectEvent, ObjectReply> guardBody(
            Decision<ObjectEvent, ObjectReply> decision,
            @Nullable ObjectBody body,
            long timeMs,
            Predicate<StreamId> isRevoked) {
        if (body instanceof Packed packed) {
            return isExpired(packed.leaseEndMs(), timeMs)
                    ? expired(packed.pack(), packed.leaseEndMs(), timeMs)
                    : isRevoked.test(packed.pack()) ? revoked(packed.pack()) : decision;
        }
        for (StreamManifest stream : streams(body)) {
            if (isExpired(stream.leaseEndMs(), timeMs)) {
                return expired(stream.stream(), stream.leaseEndMs(), timeMs);
            }
            if (stream.slice() == null && isRevoked.test(stream.stream())) {
                return revoked(stream.stream());
            }
        }
        return decision;
    }

    private static boolean isRestore(ObjectCommand command) {
        return command instanceof CommitObject commit && commit.restoredFromMs() > 0;
    }

    private static Decision<ObjectEvent, ObjectReply> revoked(StreamId stream) {
        return rejected(Rejection.LEASE_EXPIRED, "a purge has ended the lease of stream " + stream);
    }

    private static boolean isExpired(long leaseEndMs, long timeMs) {
        return leaseEndMs > 0 && timeMs > leaseEndMs;
    }

    private static Decision<ObjectEvent, ObjectReply> expired(
            StreamId stream, long leaseEndMs, long timeMs) {
        return Decision.reply(
                new ObjectRejected(
                        Rejection.LEASE_EXPIRED,
                        "the lease of stream %s expired at %d; log time is %d"
                                .formatted(stream, leaseEndMs, timeMs),
                        timeMs));
    }

    /**
     * Returns the decision, or a rejection if it would restore a version from trimmed history,
     * whose shards may already be deleted. A trim thus ends the lease of a restore early.
     *
     * @param trimmedBeforeMs the start of the partition's history, by its window or its latest
     *     trim, Unix ms
     */
    public static Decision<ObjectEvent, ObjectReply> guardRestore(
            Decision<ObjectEvent, ObjectReply> decision,
            ObjectCommand command,
            long trimmedBeforeMs) {
        if (!decision.events().isEmpty()
                && command instanceof CommitObject commit
                && commit.restoredFromMs() > 0
                && commit.restoredFromMs() < trimmedBeforeMs) {
            return rejected(
                    Rejection.LEASE_EXPIRED,
                    "history before %d has expired or was trimmed".formatted(trimmedBeforeMs));
        }
        return decision;
    }

    /**
     * Returns the decision, or a rejection if it would commit a copy whose source was looked up
     * before a trim or a purge step. The source's shards may be deleted once every partition has
     * applied one.
     *
     * @param fenceMs the latest lookup time that is rejected, Unix ms
     */
    public static Decision<ObjectEvent, ObjectReply> guardCopy(
            Decision<ObjectEvent, ObjectReply> decision, ObjectCommand command, long fenceMs) {
        if (decision.events().isEmpty() || isRestore(command) || command instanceof RelocateData) {
            return decision;
        }
        for (StreamManifest stream : streams(newBody(command))) {
            StreamSlice slice = stream.slice();
            if (slice != null && slice.readMs() <= fenceMs) {
                return rejected(
                        Rejection.LEASE_EXPIRED,
                        "the source was looked up no later than " + fenceMs);
            }
        }
        return decision;
    }

    /**
     * Returns the decision, or a rejection if it would restore a pack entry whose copy lease has
     * ended. The version may have been relocated since its lookup, and the old pack is kept only
     * for that lease.
     *
     * @param timeMs the partition's log time at the command, Unix ms
     * @param fenceMs the latest lookup time that is rejected, Unix ms
     */
    public static Decision<ObjectEvent, ObjectReply> guardRestoredPack(
            Decision<ObjectEvent, ObjectReply> decision,
            ObjectCommand command,
            long timeMs,
            long fenceMs) {
        if (!decision.events().isEmpty()
                && command instanceof CommitObject commit
                && commit.restoredFromMs() > 0
                && commit.version().body() instanceof Packed) {
            CopyLease lease = commit.copyLease();
            if (lease == null || timeMs > lease.endMs() || lease.readMs() <= fenceMs) {
                return rejected(
                        Rejection.LEASE_EXPIRED,
                        "the version may have left its pack since the lookup");
            }
        }
        return decision;
    }

    /**
     * Returns the data that the command adds, if any. The parts of an upload were checked when they
     * were committed.
     */
    private static @Nullable ObjectBody newBody(ObjectCommand command) {
        return switch (command) {
            case CommitObject commit -> commit.version().body();
            case PutAnnotation put -> put.annotation().body();
            // A transition may keep its location, whose lease ended long ago.
            case RelocateData relocate ->
                    Objects.equals(relocate.from(), relocate.body().firstStream())
                            ? null
                            : relocate.body();
            case CommitPart part -> new Streamed(part.part().streams());
            default -> null;
        };
    }

    /** Returns a body's streams, which do not include a pack. */
    static List<StreamManifest> streams(@Nullable ObjectBody body) {
        return body instanceof Streamed streamed ? streamed.streams() : List.of();
    }
}
