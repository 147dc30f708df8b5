package io.cyxcloud.e2e.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.backup.files.ClusterFiles;
import io.cyxcloud.backup.files.DiskFiles;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.Seeds;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Stores backup files in a running cluster, with the permissions of a metadata instance. */
@ExtendWith(SharedCluster.class)
final class ClusterFilesIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String LARGE = "files-test/a/large";
    private static final String RACED = "files-test/a/raced";
    private static final String ORPHAN = "files-test/a/orphan";
    private static final String ARCHIVED = "archive/files-test/rewritten";

    @Test
    void storesRewritesAndPurgesFiles(TestCluster cluster) throws Exception {
        CyxConfig config = cluster.configuration(PeerRole.METADATA).load();
        try (ProcessContext context = ProcessContext.connect(config, false, _ -> {});
                ClusterFiles files = ClusterFiles.open(config, context, context.metadata(config))) {
            Metadata metadata = context.metadata(config);
            DiskFiles onDisks = files.diskFiles();
            byte[] large = new byte[BackupStore.FILE_BYTES_MAX];
            new Random(Seeds.next()).nextBytes(large);
            assertThat(files.create(LARGE, large)).isTrue();
            assertThat(files.create(LARGE, new byte[1])).isFalse();
            assertThat(Arrays.equals(files.find(LARGE).orElseThrow(), large)).isTrue();
            assertThat(Arrays.equals(onDisks.find(LARGE).orElseThrow(), large)).isTrue();

            // The loser of a race is not aware of it until its commit.
            byte[] winner = {1};
            Metadata raced = beforeCommit(metadata, () -> files.create(RACED, winner));
            try (ClusterFiles loser = ClusterFiles.open(config, context, raced)) {
                assertThat(loser.create(RACED, new byte[] {2})).isFalse();
            }
            assertThat(files.find(RACED)).hasValue(winner);
            awaitOnlyWrite(onDisks, RACED, winner);

            WrappedKey key = files.key(RACED).orElseThrow();
            assertThat(files.rewrite(RACED)).isTrue();
            assertThat(files.key(RACED).orElseThrow()).isNotEqualTo(key);
            assertThat(files.find(RACED)).hasValue(winner);
            awaitOnlyWrite(onDisks, RACED, winner);

            // A recovery has lost a rewrite, and the file is not restored yet.
            assertThat(files.create(ARCHIVED, winner)).isTrue();
            var before = metadata.object(SystemBucket.ID, ARCHIVED);
            assertThat(files.rewrite(ARCHIVED)).isTrue();
            awaitOnlyWrite(onDisks, ARCHIVED, winner);
            Metadata recovered =
                    proxy((_, method, arguments) ->
                            method.getName().equals("object")
                                    ? before
                                    : method.invoke(metadata, arguments));
            try (ClusterFiles stale = ClusterFiles.open(config, context, recovered)) {
                assertThat(stale.find(ARCHIVED)).hasValue(winner);
            }

            // A writer dies before its commit.
            Metadata dying =
                    beforeCommit(
                            metadata,
                            () -> {
                                throw new IllegalStateException("killed");
                            });
            try (ClusterFiles killed = ClusterFiles.open(config, context, dying)) {
                assertThatThrownBy(() -> killed.create(ORPHAN, new byte[0])).hasMessage("killed");
            }
            assertThat(files.list("files-test/")).containsExactly(LARGE, RACED);
            assertThat(onDisks.list("files-test/")).containsExactly(LARGE, ORPHAN, RACED);
            assertThat(files.removeOrphans("", _ -> false)).isEmpty();
            assertThat(files.removeOrphans("files-test/", _ -> true)).containsExactly(ORPHAN);
            assertThat(onDisks.list("files-test/")).containsExactly(LARGE, RACED);

            List<String> names = List.of(LARGE, RACED, ORPHAN, ARCHIVED);
            for (String name : names) {
                files.delete(name);
                assertThat(files.find(name)).isEmpty();
            }
            await().atMost(TIMEOUT)
                    .until(() ->
                            onDisks.list("files-test/").isEmpty()
                                    && onDisks.unreadableCount("files-test/") == 0);
        }
    }

    private static void awaitOnlyWrite(DiskFiles onDisks, String name, byte[] content) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(onDisks.findAll(name)).containsExactly(content));
    }

    /** Returns metadata that runs an action before each command. */
    private static Metadata beforeCommit(Metadata metadata, Callable<?> action) {
        return proxy((proxy, method, arguments) -> {
            if (method.getName().equals("execute")) {
                var _ = action.call();
            }
            return method.getName().equals("pinned") ? proxy : method.invoke(metadata, arguments);
        });
    }

    private static Metadata proxy(InvocationHandler handler) {
        return (Metadata)
                Proxy.newProxyInstance(
                        Metadata.class.getClassLoader(), new Class<?>[] {Metadata.class}, handler);
    }
}
