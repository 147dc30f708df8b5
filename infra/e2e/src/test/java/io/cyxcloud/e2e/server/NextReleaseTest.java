package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RulesException;
import io.cyxcloud.events.codec.RulesHeader;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.runtime.SourceSeek;
import io.cyxcloud.placement.topology.PlacementTopology;
import io.cyxcloud.placement.topology.ServedPartitions;
import io.cyxcloud.testkit.cluster.TestServer;
import io.cyxcloud.testkit.metadata.InMemoryTask;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Folds the same commands with this build and with {@link NextRelease}. */
public class NextReleaseTest {
    private static final int OLD = NextRelease.RULES - 1;
    private static final int NEW = NextRelease.RULES;

    @Test
    void aChangedRuleAndSchemaApplyOnlyFromTheirOffsetOn(@TempDir Path home) throws Exception {
        List<String> original = fold(List.of(OLD, OLD));
        assertThat(original).allMatch(result -> result.startsWith("BucketDone"));
        assertThatThrownBy(() -> fold(List.of(OLD, NEW))).isInstanceOf(RulesException.class);

        ClassLoader own = Thread.currentThread().getContextClassLoader();
        try (var next = NextRelease.load(home)) {
            Thread.currentThread().setContextClassLoader(next); // Kafka loads classes by name
            var fold = next.loadClass(getClass().getName()).getMethod("fold", List.class);
            List<Integer> log = List.of(OLD, OLD, NEW, OLD);
            List<?> upgraded = (List<?>) fold.invoke(null, log);
            assertThat(upgraded.subList(0, 2)).isEqualTo(original);
            assertThat(upgraded.subList(2, 4))
                    .allMatch(result -> result.toString().startsWith("BucketRejected"));
            assertThat(fold.invoke(null, log))
                    .as("a replay after the finalization")
                    .isEqualTo(upgraded);
        } finally {
            Thread.currentThread().setContextClassLoader(own);
        }
    }

    /** Creates a bucket as a writer of each version, and returns each reply, events and rows. */
    public static List<String> fold(List<Integer> versions) throws Exception {
        var served = new ServedPartitions();
        var limits = new FoldLimits(MembershipLimits.DEFAULT, GarbageLimits.DEFAULT, 1, 1, _ -> {});
        var processor =
                PlacementTopology.processor(
                        AggregateKind.BUCKETS, served, limits, SourceSeek.UNSUPPORTED);
        var task = new InMemoryTask(processor, AggregateKind.BUCKETS.store(), 0, null);
        List<String> results = new ArrayList<>();
        for (int offset = 0; offset < versions.size(); offset++) {
            var id = new UUID(1, offset);
            var create =
                    new CreateBucket(
                            new CommandId(id),
                            NextRelease.REFUSED_PREFIX + offset,
                            new BucketId(id),
                            "owner",
                            "",
                            1);
            List<byte[]> events =
                    task.process(
                            Topics.BUCKET_COMMANDS,
                            new byte[1],
                            AvroCodec.strict(BucketCommand.class).encode(create),
                            1,
                            RulesHeader.add(new RecordHeaders(), versions.get(offset)).toArray());
            var reply = served.bucket(0).open().outcome(offset, create.commandId()).orElseThrow();
            var rows =
                    served.digests(MetadataTable.BUCKETS, 0)
                            .take(System.nanoTime() + TestServer.WAIT_MAX.toNanos());
            results.add(
                    reply.getClass().getSimpleName()
                            + events.stream().map(HexFormat.of()::formatHex).toList()
                            + rows);
        }
        return results;
    }
}
