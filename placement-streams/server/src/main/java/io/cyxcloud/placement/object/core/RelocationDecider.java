package io.cyxcloud.placement.object.core;

import static io.cyxcloud.placement.object.core.ObjectDecider.rejected;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.DataRelocated;
import io.cyxcloud.events.object.ObjectEvent.ObjectTransitioned;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.row.RemovedRow;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides relocations. Object Lock does not prevent them, because the content stays the same. A
 * version that only the history needs can move into a pack, so that its old pack can be deleted.
 * Only this class determines whether a transition is due, so a late or incorrect command is
 * harmless.
 */
final class RelocationDecider {
    private RelocationDecider() {}

    static Decision<ObjectEvent, ObjectReply> decide(
            ObjectState state, RelocateData command, long logMs) {
        String target = command.storageClass();
        return target == null
                ? relocate(state, command)
                : transition(state, command, target, logMs);
    }

    private static Decision<ObjectEvent, ObjectReply> transition(
            ObjectState state, RelocateData command, String target, long logMs) {
        if (!(state.find(command.version()) instanceof ObjectRow row)) {
            return rejected(Rejection.NO_SUCH_VERSION, command.version().text());
        }
        boolean isInPlace =
                Objects.equals(row.version().body().firstStream(), command.body().firstStream());
        if (isInPlace && row.version().attributes().storageClass().equals(target)) {
            return Decision.reply(new ObjectAccepted());
        }
        if (!DueTransitions.of(state, command.key(), row, logMs).contains(target)) {
            return rejected(
                    Rejection.PRECONDITION_FAILED, "no transition to " + target + " is due");
        }
        List<ObjectEvent> events = new ArrayList<>();
        if (!isInPlace) {
            Decision<ObjectEvent, ObjectReply> moved = relocate(state, command);
            if (moved.events().isEmpty()) {
                return moved;
            }
            events.addAll(moved.events());
        }
        events.add(
                new ObjectTransitioned(
                        command.bucket(),
                        command.key(),
                        row.id(),
                        row.sequence(),
                        target,
                        command.origin()));
        return new Decision<>(events, new ObjectAccepted());
    }

    private static Decision<ObjectEvent, ObjectReply> relocate(
            ObjectState state, RelocateData command) {
        // An undeleted version has the name of its original, which may be the one to move.
        ObjectRow live =
                state.find(command.version()) instanceof ObjectRow object
                                && object.id().equals(command.version().id())
                        ? object
                        : null;
        RemovedRow removed = state.history().findRemoved(command.version().id());
        ObjectRow row = live != null || removed == null ? live : removed.row();
        if (row == null) {
            return rejected(Rejection.NO_SUCH_VERSION, command.version().text());
        }
        ObjectBody body = row.version().body();
        if (body.equals(command.body())) {
            return Decision.reply(new ObjectAccepted());
        }
        if (!Objects.equals(body.firstStream(), command.from())) {
            return rejected(Rejection.PRECONDITION_FAILED, "the data was relocated concurrently");
        }
        String problem = problem(row, live == null, command.body());
        return problem != null
                ? rejected(Rejection.INVALID_ARGUMENT, problem)
                : Decision.of(
                        new ObjectAccepted(),
                        new DataRelocated(
                                command.bucket(),
                                command.key(),
                                row.id(),
                                row.sequence(),
                                live == null,
                                command.body(),
                                command.origin()));
    }

    /** Returns why a body cannot replace that of a version, or null if it can. */
    private static @Nullable String problem(ObjectRow row, boolean isRemoved, ObjectBody to) {
        ObjectBody from = row.version().body();
        if (from.lengthBytes() != to.lengthBytes()) {
            return "the new body has "
                    + to.lengthBytes()
                    + " bytes: expected "
                    + from.lengthBytes();
        }
        boolean hasParts = row.fromUpload() != null || partLengths(from).size() > 1;
        if (hasParts && !partLengths(from).equals(partLengths(to))) {
            return "a multipart object must keep one stream per part";
        }
        return switch (to) {
            case Inline _ -> "data cannot be relocated into the log";
            case Packed packed when packed.pack().equals(from.firstStream()) ->
                    "the data is already in that pack";
            case Packed packed ->
                    keepsKey(from, packed.key())
                            ? null
                            : "copied ciphertext must keep its data key";
            case Streamed _ when isRemoved -> "a removed version can be relocated only into a pack";
            // Slices of one stream can have its data key under different versions of a key.
            case Streamed _
                    when !from.dataKeys().equals(to.dataKeys())
                            && !from.withRewrapped(to.dataKeys()).equals(from) ->
                    "copied ciphertext must keep its data key";
            case Streamed _ when to.firstStream() == null -> "the new body has no stream";
            case Streamed _ ->
                    Collections.disjoint(streamIds(from), streamIds(to))
                            ? null
                            : "the new body must not reuse a stream of the old one";
        };
    }

    private static boolean keepsKey(ObjectBody from, WrappedKey key) {
        return switch (from) {
            case Inline inline -> inline.key().equals(key);
            case Packed packed -> packed.key().equals(key);
            case Streamed _ -> true; // A stream is encrypted differently, so it cannot be copied.
        };
    }

    private static List<Long> partLengths(ObjectBody body) {
        return body instanceof Streamed streamed ? streamed.partLengths() : List.of();
    }

    private static Set<StreamId> streamIds(ObjectBody body) {
        return body instanceof Packed packed
                ? Set.of(packed.pack())
                : StreamLease.streams(body).stream()
                        .map(StreamManifest::stream)
                        .collect(Collectors.toSet());
    }
}
