package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The annotations that a command can affect: the one that it names, or all those of the versions
 * that it removes or moves to another key-encryption key.
 *
 * @param total count and size of all annotations of the target version before the command; loaded
 *     only to write or delete one
 */
public record Annotations(List<AnnotationRow> rows, StoredSize total) {
    public static final Annotations NONE = new Annotations(List.of());

    public Annotations {
        rows = List.copyOf(rows);
    }

    public Annotations(List<AnnotationRow> rows) {
        this(rows, StoredSize.NONE);
    }

    /** Returns the combined size of the rows' texts. */
    public long sizeBytes() {
        return rows.stream().mapToLong(row -> row.annotation().sizeBytes()).sum();
    }

    /** Returns the rows whose ids the other annotations do not have. */
    public List<AnnotationRow> missingFrom(Annotations other) {
        if (rows.isEmpty()) {
            return rows;
        }
        Set<VersionId> ids = other.rows.stream().map(AnnotationRow::id).collect(Collectors.toSet());
        return rows.stream().filter(row -> !ids.contains(row.id())).toList();
    }

    @Nullable AnnotationRow named(String name) {
        return rows.stream()
                .filter(row -> row.annotation().name().equals(name))
                .findFirst()
                .orElse(null);
    }

    @Nullable ObjectRow text(VersionId id) {
        return rows.stream()
                .filter(row -> row.id().equals(id))
                .findFirst()
                .map(AnnotationRow::text)
                .orElse(null);
    }

    Annotations with(List<AnnotationRow> added) {
        return new Annotations(Stream.concat(rows.stream(), added.stream()).toList(), total);
    }

    Annotations without(Predicate<AnnotationRow> removed) {
        return new Annotations(rows.stream().filter(removed.negate()).toList(), total);
    }

    /** Applies a change of the body or the encryption to the selected rows. */
    Annotations updated(Predicate<AnnotationRow> selected, UnaryOperator<ObjectVersion> change) {
        return new Annotations(
                rows.stream()
                        .map(row ->
                                selected.test(row)
                                        ? row.withText(change.apply(row.text().version()))
                                        : row)
                        .toList(),
                total);
    }
}
