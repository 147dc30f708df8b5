package io.cyxcloud.s3.object;

import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.VersionParameter;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A version and some of its annotations, as they existed together. */
public record AnnotatedVersion(VersionParameter.Found found, List<AnnotationRow> rows) {
    private static final int ATTEMPTS_MAX = 8;

    /**
     * Looks up and authorizes the request's object.
     *
     * @param name the annotation to return with its inline bytes; null for all, without them
     * @throws S3Exception as the lookup fails; SlowDown if the object keeps being replaced
     */
    public static AnnotatedVersion of(S3Call call, @Nullable String name) {
        return find(
                () -> ObjectReads.lookup(call),
                row -> call.backend().metadata().annotations(call.bucket(), call.key(), row, name));
    }

    static AnnotatedVersion find(
            Supplier<VersionParameter.Found> lookup,
            Function<ObjectRow, Optional<List<AnnotationRow>>> annotations) {
        for (int i = 0; i < ATTEMPTS_MAX; i++) {
            VersionParameter.Found found = lookup.get();
            Optional<List<AnnotationRow>> rows = annotations.apply(found.row());
            if (rows.isPresent()) {
                return new AnnotatedVersion(found, rows.get());
            }
        }
        throw VersionUpdate.changedConcurrently();
    }
}
