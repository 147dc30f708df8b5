package io.cyxcloud.placement.restore;

import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.restore.core.ListingDiff;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/** Runs restores page by page, as a job does. */
public final class TestRestore {
    public static final PointInTimeRestore.Guard ALL = (_, _, _, _) -> true;
    private static final int PAGE_CHANGES = 7;

    private TestRestore() {}

    /** Starts a restore now. It asks for an id just before each command. */
    public static PointInTimeRestore start(
            Metadata metadata, BucketRow bucket, Point to, Supplier<UUID> ids) {
        return new PointInTimeRestore(
                metadata,
                bucket,
                to,
                metadata.history().endsMs(),
                RequestOrigin.system("restore", bucket.name()),
                ids,
                (_, batch) -> batch.apply(_ -> Optional.empty()));
    }

    /** Starts an undelete now. It asks for an id just before each command. */
    public static Undeletion undelete(
            Metadata metadata, BucketRow bucket, Undeletion.Scope scope, Supplier<UUID> ids) {
        return new Undeletion(
                metadata,
                bucket,
                scope,
                metadata.history().endsMs(),
                RequestOrigin.system("undelete", bucket.name()),
                ids,
                (_, batch) -> batch.apply(_ -> Optional.empty()));
    }

    /** Runs a restore of all keys. A second call repeats it, as after a crash. */
    public static List<RestoreStep> run(Restore restore) {
        return run(restore, "", ALL, false);
    }

    public static List<RestoreStep> run(
            Restore restore, String prefix, PointInTimeRestore.Guard guard, boolean dryRun) {
        List<RestoreStep> steps = new ArrayList<>();
        for (String after = ""; after != null; ) {
            ListingDiff page = restore.changes(prefix, after, PAGE_CHANGES);
            steps.addAll(restore.undo(page.changes(), guard, dryRun));
            after = page.next();
        }
        return steps;
    }
}
