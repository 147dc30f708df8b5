package io.cyxcloud.machine.log;

import io.cyxcloud.kafka.broker.LogMetadata;
import io.cyxcloud.kafka.broker.core.LogState;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.log.core.BrokerIds;
import io.cyxcloud.machine.log.core.LogPlanner;
import io.cyxcloud.machine.log.core.LogStep;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out {@link LogPlanner}'s steps on the machine of the active controller. It has a
 * connection only while there are steps. Blocking; not thread-safe.
 */
final class LogReconciler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogReconciler.class);

    /** Single failures are normal, for example while a new voter catches up. */
    private static final int FAILURES_PER_WARNING = 10;

    private final Supplier<LogAdmin> admins;
    private @Nullable LogAdmin admin;
    private int failureCount;

    LogReconciler(Supplier<LogAdmin> admins) {
        this.admins = admins;
    }

    /** Attempts the next steps, and returns whether there were any. */
    boolean advance(LogState log, LogMetadata cluster, Roster roster) throws InterruptedException {
        List<LogStep> steps = LogPlanner.plan(log, roster);
        if (steps.isEmpty()) {
            close();
            return false;
        }
        if (admin == null) {
            admin = admins.get();
        }
        try {
            admin.apply(steps, cluster);
            failureCount = 0;
            steps.forEach(LogReconciler::report);
        } catch (ExecutionException e) {
            LOG.debug("failed to apply {}", steps, e);
            if (++failureCount % FAILURES_PER_WARNING == 0) {
                LOG.warn("cannot move the log's replicas; retrying: {}", e.getMessage());
            }
        }
        return true;
    }

    /** Returns the number of consecutive attempts that have failed. */
    int failureCount() {
        return failureCount;
    }

    private static void report(LogStep step) {
        switch (step) {
            case LogStep.AddVoter(int id) ->
                    LOG.info("adding {} to the log's quorum", BrokerIds.disk(id));
            case LogStep.RemoveVoter(int id) ->
                    LOG.info("removed {} from the log's quorum", BrokerIds.disk(id));
            default -> LOG.debug("applied {}", step);
        }
    }

    @Override
    public void close() {
        failureCount = 0;
        if (admin != null) {
            admin.close();
            admin = null;
        }
    }
}
