package io.cyxcloud.tools.audit;

import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.shardstore.reconcile.core.Difference;
import io.cyxcloud.shardstore.reconcile.core.Difference.Absent;
import io.cyxcloud.shardstore.reconcile.core.Difference.SizeMismatch;
import io.cyxcloud.shardstore.reconcile.core.Difference.Uncounted;
import io.cyxcloud.tools.audit.core.Finding;
import io.cyxcloud.tools.audit.core.FindingKind;
import io.cyxcloud.tools.audit.core.StreamUse;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Converts differences between a node's disks and metadata to audit findings. */
final class Differences {
    private Differences() {}

    static Finding finding(@Nullable StreamUse use, DiskId disk, Difference difference) {
        return switch (difference) {
            case Absent absent ->
                    Finding.ofShard(
                            FindingKind.SHARD_ABSENT,
                            use,
                            absent.shard(),
                            disk,
                            "not on its disks");
            case Uncounted uncounted ->
                    Finding.ofShard(
                            FindingKind.SHARD_UNCOUNTED,
                            use,
                            uncounted.shard(),
                            disk,
                            "last known state: " + stateName(uncounted.recordedState()));
            case SizeMismatch misfit ->
                    Finding.ofShard(
                            FindingKind.SHARD_WRONG_SIZE,
                            use,
                            misfit.shard(),
                            disk,
                            misfit.onDisk().sizeBytes() + " bytes, expected " + misfit.sizeBytes());
        };
    }

    private static String stateName(@Nullable ShardState lastState) {
        return lastState == null ? "none" : lastState.name().toLowerCase(Locale.ROOT);
    }
}
