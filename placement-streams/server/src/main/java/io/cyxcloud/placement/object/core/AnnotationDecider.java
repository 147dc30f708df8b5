package io.cyxcloud.placement.object.core;

import static io.cyxcloud.placement.object.core.ObjectDecider.rejected;

import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.Encryption.CustomerKeyEncryption;
import io.cyxcloud.events.object.ObjectCommand.DeleteAnnotation;
import io.cyxcloud.events.object.ObjectCommand.ForVersion;
import io.cyxcloud.events.object.ObjectCommand.PutAnnotation;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.AnnotationsChanged;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.runtime.core.Decision;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides changes to annotations. A locked version can gain annotations. Replacing or deleting one
 * destroys data, so it is locked like deleting the version.
 */
final class AnnotationDecider {
    private AnnotationDecider() {}

    static Decision<ObjectEvent, ObjectReply> put(
            ObjectState state, ObjectRow row, PutAnnotation put, long logMs) {
        Annotation annotation = put.annotation();
        AnnotationRow old = state.annotations().named(annotation.name());
        if (old != null && old.id().equals(annotation.id())) {
            return Decision.reply(new ObjectAccepted(state.nameOf(row), false));
        }
        if (!Objects.equals(row.version().attributes().encryption(), put.encryption())) {
            return rejected(Rejection.PRECONDITION_FAILED, "the version has another key");
        }
        long atMs = Math.min(annotation.modifiedMs(), logMs);
        return check(row.version(), List.of(annotation))
                .or(() ->
                        old == null
                                ? checkCount(state.annotations().total().objectCount() + 1)
                                : WritePreconditions.checkObjectLock(
                                        row, atMs, put.bypassGovernance()))
                .map(Decision::<ObjectEvent, ObjectReply>reply)
                .orElseGet(() -> changed(state, row, put, List.of(annotation), old));
    }

    static Decision<ObjectEvent, ObjectReply> delete(
            ObjectState state, ObjectRow row, DeleteAnnotation delete, long logMs) {
        Optional<ObjectRejected> locked =
                WritePreconditions.checkObjectLock(
                        row, Math.min(delete.atMs(), logMs), delete.bypassGovernance());
        if (locked.isPresent()) {
            return Decision.reply(locked.get());
        }
        AnnotationRow old = state.annotations().named(delete.name());
        return old == null
                ? Decision.reply(new ObjectAccepted(state.nameOf(row), false))
                : changed(state, row, delete, List.of(), old);
    }

    /** Commits a version together with the annotations that it starts with. */
    static Decision<ObjectEvent, ObjectReply> commit(
            ObjectReply written, ObjectCommitted committed, List<AnnotationRow> rows) {
        if (rows.isEmpty()) {
            return Decision.of(written, committed);
        }
        List<Annotation> annotations = rows.stream().map(AnnotationRow::annotation).toList();
        return checkCount(annotations.size())
                .or(() -> check(committed.version(), annotations))
                .map(Decision::<ObjectEvent, ObjectReply>reply)
                .orElseGet(() -> new Decision<>(events(committed, rows), written));
    }

    /**
     * Returns the commit, followed by one event for each key that wraps some of the annotations.
     */
    private static List<ObjectEvent> events(ObjectCommitted committed, List<AnnotationRow> rows) {
        Map<@Nullable Encryption, List<Annotation>> byKey = new LinkedHashMap<>();
        for (AnnotationRow row : rows) {
            byKey.computeIfAbsent(row.encryption(), _ -> new ArrayList<>()).add(row.annotation());
        }
        List<ObjectEvent> events = new ArrayList<>(List.of(committed));
        long totalBytes = 0;
        for (var group : byKey.entrySet()) {
            totalBytes += sizeBytes(group.getValue());
            events.add(
                    new AnnotationsChanged(
                            committed.bucket(),
                            committed.key(),
                            committed.version().id(),
                            committed.sequence(),
                            group.getValue(),
                            group.getKey(),
                            List.of(),
                            totalBytes,
                            committed.origin()));
        }
        return events;
    }

    private static Optional<ObjectRejected> checkCount(long count) {
        return count > Annotation.COUNT_MAX
                ? WritePreconditions.reject(
                        Rejection.TOO_MANY_ANNOTATIONS,
                        count + " annotations: expected up to " + Annotation.COUNT_MAX)
                : Optional.empty();
    }

    private static Optional<ObjectRejected> check(
            ObjectVersion version, List<Annotation> annotations) {
        if (version.attributes().encryption() instanceof CustomerKeyEncryption) {
            return WritePreconditions.reject(
                    Rejection.INVALID_ARGUMENT,
                    "a version with a customer's key cannot be annotated");
        }
        Set<String> names = new HashSet<>();
        for (Annotation annotation : annotations) {
            int nameBytes = annotation.name().getBytes(StandardCharsets.UTF_8).length;
            if (nameBytes < 1
                    || nameBytes > Annotation.NAME_BYTES_MAX
                    || annotation.sizeBytes() < 1
                    || annotation.sizeBytes() > Annotation.SIZE_BYTES_MAX
                    || !names.add(annotation.name())) {
                return WritePreconditions.reject(
                        Rejection.INVALID_ARGUMENT,
                        "an annotation needs a unique name of 1 to 512 bytes, and 1 byte to 1 MiB");
            }
        }
        return Optional.empty();
    }

    private static Decision<ObjectEvent, ObjectReply> changed(
            ObjectState state,
            ObjectRow row,
            ForVersion command,
            List<Annotation> written,
            @Nullable AnnotationRow old) {
        long keptBytes =
                state.annotations().total().sizeBytes()
                        - (old == null ? 0 : old.annotation().sizeBytes());
        return Decision.of(
                new ObjectAccepted(state.nameOf(row), false),
                new AnnotationsChanged(
                        command.bucket(),
                        command.key(),
                        row.id(),
                        row.sequence(),
                        written,
                        row.version().attributes().encryption(),
                        old == null ? List.of() : List.of(old.id()),
                        keptBytes + sizeBytes(written),
                        command.origin()));
    }

    private static long sizeBytes(List<Annotation> annotations) {
        return annotations.stream().mapToLong(Annotation::sizeBytes).sum();
    }
}
