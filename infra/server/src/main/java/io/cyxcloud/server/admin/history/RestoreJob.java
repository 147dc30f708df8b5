package io.cyxcloud.server.admin.history;

import io.cyxcloud.events.state.ObjectRow;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.restore.PointInTimeRestore;
import io.cyxcloud.placement.restore.core.KeyChange;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.server.admin.api.AdminException;
import io.cyxcloud.server.admin.api.Documents;
import io.cyxcloud.server.admin.bucket.S3Permissions;
import io.cyxcloud.server.admin.job.Jobs;
import java.util.ArrayList;
import java.util.List;

/** Restores the keys that a caller's S3 permissions allow, and reports the others. */
public final class RestoreJob implements PointInTimeRestore.Guard {
    private static final int LISTED_MAX = 500;

    /** Replaced between batches, while no key is in flight. */
    private S3Permissions permissions;

    private final HistoryApi.RestoreRequest request;

    public RestoreJob(S3Permissions permissions, HistoryApi.RestoreRequest request) {
        this.permissions = permissions;
        this.request = request;
    }

    @Override
    public boolean includes(String key) {
        return request.key() == null || key.equals(request.key());
    }

    @Override
    public boolean allows(String key, FoundVersion past) {
        ObjectRow row = past.row();
        return row == null
                ? permissions.allows(Action.DELETE_OBJECT, key)
                : permissions.mayReadPast(key, row, past.latestTags())
                        && permissions.mayWrite(key, row.version());
    }

    Jobs.Outcome run(PointInTimeRestore restore, Jobs.Progress progress) {
        return runUnguarded(restore.guardedBy(this), progress);
    }

    /** Runs a restore that was authorized as a whole. */
    public Jobs.Outcome runUnguarded(PointInTimeRestore restore, Jobs.Progress progress) {
        Tally tally = new Tally(progress);
        try {
            restore.run(request.dryRun(), tally);
        } catch (MetadataUnavailableException e) {
            throw AdminException.unavailable(
                    "metadata is unavailable: %s; completed changes are kept, so start the restore again to finish"
                            .formatted(e.getMessage()));
        }
        return new Jobs.Outcome(
                "%d changes %s, %d skipped"
                        .formatted(
                                tally.changed,
                                request.dryRun() ? "planned" : "made",
                                tally.skipped),
                new HistoryApi.RestoreResult(
                        tally.changed, tally.skipped, tally.firstChanged, tally.firstSkipped));
    }

    private final class Tally implements PointInTimeRestore.Progress {
        private final Jobs.Progress progress;
        private final List<HistoryApi.RestoreStep> firstChanged = new ArrayList<>();
        private final List<HistoryApi.RestoreStep> firstSkipped = new ArrayList<>();
        private long changed;
        private long skipped;

        Tally(Jobs.Progress progress) {
            this.progress = progress;
        }

        @Override
        public void step(PointInTimeRestore.Step step) {
            boolean isChanged =
                    step.outcome() == PointInTimeRestore.Outcome.MADE
                            || step.outcome() == PointInTimeRestore.Outcome.PLANNED;
            if (isChanged) {
                changed++;
            } else {
                skipped++;
            }
            List<HistoryApi.RestoreStep> listed = isChanged ? firstChanged : firstSkipped;
            String action =
                    switch (step.change()) {
                        case KeyChange.Deleted _ -> "restore";
                        case KeyChange.Overwritten _ -> "replace";
                        case KeyChange.Added _ -> "delete";
                    };
            var reported =
                    new HistoryApi.RestoreStep(
                            step.change().key(), action, step.outcome(), step.detail());
            if (listed.size() < LISTED_MAX) {
                listed.add(reported);
            }
            if (request.printSteps()) {
                progress.print(Documents.toJson(reported).toString());
            }
        }

        @Override
        public void keysScanned(long keyCount) {
            progress.set(keyCount, 0);
            permissions = permissions.refreshed();
        }
    }
}
