package io.cyxcloud.jobs.notification;

import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobSpec;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.jobs.engine.JobSecrets;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.notification.TargetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The notification targets in the log. Each is the row of a finished job, so checkpoints and
 * rewraps cover it. Its address is encrypted with its token, because URLs can hold secrets too.
 * Blocking and thread-safe; fails as {@link JobStore} and {@link JobSecrets} do.
 */
public record ManagedTargets(JobStore store, JobSecrets secrets) {
    /**
     * Each target costs every worker a thread and a consumer. Concurrent additions can exceed it.
     */
    static final int COUNT_MAX = 64;

    record Stored(String address, String authToken) {}

    /** Returns the part of each address that is not secret, by name. */
    public Map<String, String> list() {
        Map<String, String> targets = new TreeMap<>();
        store.list(TargetAddress.ROW_PREFIX)
                .forEach(row ->
                        targets.put(
                                row.id().substring(TargetAddress.ROW_PREFIX.length()),
                                row.spec().description()));
        return targets;
    }

    public boolean contains(String name) {
        return list().containsKey(name);
    }

    public Optional<TargetAddress> find(String name) {
        return store.metadata()
                .job(TargetAddress.ROW_PREFIX + name)
                .map(row -> secrets.decrypt(row, Stored.class))
                .map(stored -> TargetAddress.parse(name, stored.address(), stored.authToken()));
    }

    /**
     * Adds or replaces a target, and returns whether that is a change.
     *
     * @throws IllegalArgumentException as {@link TargetAddress#parse} does
     * @throws OperatorException if there are too many targets
     */
    public boolean put(String name, String address, String authToken, boolean dryRun) {
        TargetAddress next = TargetAddress.parse(name, address, authToken);
        Optional<TargetAddress> current = find(name);
        if (current.isEmpty() && list().size() >= COUNT_MAX) {
            throw new OperatorException(
                    "a cluster can have " + COUNT_MAX + " notification targets; remove one first");
        }
        boolean changed = !current.equals(Optional.of(next));
        if (changed && !dryRun) {
            var spec =
                    new JobSpec(
                            TargetAddress.ROW_PREFIX + name,
                            JobKind.NOTIFICATION,
                            SystemBucket.NAME,
                            SystemBucket.ID,
                            next.toString(),
                            "",
                            "",
                            System.currentTimeMillis(),
                            "{}",
                            true);
            JobRow row = JobRow.of(spec).withState(JobState.FINISHED);
            var _ = store.start(secrets.encrypt(row, new Stored(address, authToken)));
        }
        return changed;
    }

    /** Removes a target, and returns whether it existed. */
    public boolean remove(String name) {
        boolean existed = contains(name);
        store.remove(TargetAddress.ROW_PREFIX + name);
        return existed;
    }
}
