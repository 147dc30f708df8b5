package io.cyxcloud.jobs.replication;

import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.jobs.engine.JobWork;
import io.cyxcloud.placement.api.row.SettingRow;
import io.cyxcloud.placement.listing.core.Listing;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;

/**
 * A bucket's registered target: the parameters of its replication job.
 *
 * @param keepsIds whether the target is a CyxCloud bucket
 */
public record ReplicationTarget(String endpoint, String bucket, boolean keepsIds) {
    /**
     * The job's cursor: the comparison of the existing versions with the target, which follows each
     * change of the rules or the target. It does not change with ordinary writes.
     *
     * @param rules identifies the rules that it is for; empty before it has begun
     * @param after the last finished key
     * @param count the number of compared keys
     * @param summary the replication's latest failure; empty if there is none
     * @param trouble what the worker last saw
     */
    public record Scan(
            String rules,
            Scope scope,
            String after,
            long count,
            boolean done,
            String summary,
            Trouble trouble)
            implements JobWork.Cursor {
        public static Scan start(Scope scope) {
            return new Scan("", scope, "", 0, false, "", Trouble.NONE);
        }

        /**
         * A new target may be another store under an old address, so nothing is assumed to be
         * there.
         */
        static Scan of(JobRow job) {
            return JobStore.cursor(job, Scan.class).orElse(start(Scope.DELIVERED));
        }

        /** Returns a scan of the whole bucket that includes what any of its shares has left. */
        static Scan merge(List<Scan> shares, SettingRow rules, Trouble trouble) {
            List<Scan> open =
                    shares.stream()
                            .map(one -> one.forRules(rules))
                            .filter(one -> !one.done)
                            .toList();
            Scan slowest =
                    open.stream()
                            .min(Comparator.comparing(Scan::after, Listing::compareUtf8))
                            .orElse(shares.getFirst());
            return new Scan(
                    slowest.rules,
                    open.stream()
                            .map(Scan::scope)
                            .max(Comparator.naturalOrder())
                            .orElse(slowest.scope),
                    slowest.after,
                    slowest.count,
                    slowest.done,
                    shares.stream()
                            .map(Scan::summary)
                            .filter(text -> !text.isEmpty())
                            .findFirst()
                            .orElse(""),
                    trouble);
        }

        Scan with(String nextSummary, Trouble nextTrouble) {
            return new Scan(rules, scope, after, count, done, nextSummary, nextTrouble);
        }

        /** Returns this scan, or a new one if the rules have changed. */
        Scan forRules(SettingRow current) {
            String revision = current.atMs() + ":" + Arrays.hashCode(current.document().toArray());
            return rules.equals(revision)
                    ? this
                    : new Scan(revision, done ? Scope.EXISTING : scope, "", 0, false, "", trouble);
        }
    }

    public static ReplicationTarget of(JobRow job) {
        return Json.parse(job.spec().parameters(), ReplicationTarget.class);
    }

    /** Returns what a version records about its target. New credentials do not change it. */
    String receipt() {
        return UUID.nameUUIDFromBytes((endpoint + "/" + bucket).getBytes(StandardCharsets.UTF_8))
                .toString()
                .substring(0, 8);
    }
}
