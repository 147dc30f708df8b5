package io.cyxcloud.server.replication;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.state.SettingRow;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.s3.replication.ReplicationConfiguration;
import io.cyxcloud.server.background.SettingStore;
import io.cyxcloud.server.migration.RemoteStore;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A bucket's registered target. It changes with an operator's command, during a scan, and when a
 * problem begins or ends, but not with ordinary writes.
 *
 * @param encryptedStore the credentials; see {@link RemoteStore#encrypt}
 * @param keepsIds whether the target is a CyxCloud bucket
 * @param rate the limit in bytes per second; 0 for none
 * @param problem the latest failure; empty if there is none
 */
public record ReplicationTarget(
        String endpoint,
        String bucket,
        String encryptedStore,
        boolean keepsIds,
        boolean paused,
        long rate,
        Scan scan,
        String problem) {
    public static final String INDEX_KEY = "replication";

    /**
     * The comparison of the existing versions with the target, which follows each change of the
     * rules or the target.
     *
     * @param id changes whenever an operator restarts it
     * @param rules identifies the rules that it is for; empty before it has begun
     * @param after the last finished key
     */
    public record Scan(
            String id, String rules, Scope scope, String after, long keyCount, boolean done) {
        public static Scan start(Scope scope) {
            return new Scan(UUID.randomUUID().toString(), "", scope, "", 0, false);
        }

        /** Returns this scan, or a new one if the rules have changed. */
        public Scan forRules(SettingRow current) {
            String revision = current.atMs() + ":" + Arrays.hashCode(current.document().toArray());
            return rules.equals(revision)
                    ? this
                    : new Scan(id, revision, done ? Scope.EXISTING : scope, "", 0, false);
        }
    }

    public static SettingStore<ReplicationTarget> store(Metadata metadata) {
        return new SettingStore<>(
                metadata,
                BucketSetting.REPLICATION_TARGET,
                ReplicationTarget.class,
                one -> List.of(INDEX_KEY, ReplicationConfiguration.targetKey(one.bucket())));
    }

    /** Returns the buckets with a target whose names follow one. */
    public static Stream<BucketRow> buckets(Metadata metadata, String after) {
        return store(metadata).buckets(INDEX_KEY, after);
    }

    /** Returns the subject to which a bucket's credentials are bound. */
    public static String subject(String source) {
        return INDEX_KEY + " " + source;
    }

    /** Returns what a version records about its target. New credentials do not change it. */
    String receipt() {
        return UUID.nameUUIDFromBytes((endpoint + "/" + bucket).getBytes(StandardCharsets.UTF_8))
                .toString()
                .substring(0, 8);
    }

    public ReplicationTarget withControls(boolean isPaused, long newRate) {
        return new ReplicationTarget(
                endpoint, bucket, encryptedStore, keepsIds, isPaused, newRate, scan, problem);
    }

    public ReplicationTarget withProgress(Scan reached, String latestProblem) {
        return new ReplicationTarget(
                endpoint, bucket, encryptedStore, keepsIds, paused, rate, reached, latestProblem);
    }
}
