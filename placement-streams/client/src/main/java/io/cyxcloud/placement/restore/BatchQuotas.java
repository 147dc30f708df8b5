package io.cyxcloud.placement.restore;

import io.cyxcloud.placement.restore.PointInTimeRestore.Quotas;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Provides the quotas for each batch of a restore. Thread-safe. */
final class BatchQuotas {
    private final Supplier<Quotas> load;

    /** A dry run stores nothing, so reloading the usage would forget its earlier batches. */
    private @Nullable Quotas planned; // guarded by this

    BatchQuotas(Supplier<Quotas> load) {
        this.load = load;
    }

    synchronized Quotas next(boolean dryRun) {
        if (!dryRun) {
            return load.get();
        }
        if (planned == null) {
            planned = load.get();
        }
        return planned;
    }
}
