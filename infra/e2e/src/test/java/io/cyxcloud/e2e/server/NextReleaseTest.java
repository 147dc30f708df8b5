package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.ContainerFile;
import io.cyxcloud.events.codec.RulesException;
import io.cyxcloud.events.codec.RulesHeader;
import io.cyxcloud.events.log.StateRow;
import io.cyxcloud.events.object.GrowthStep;
import io.cyxcloud.events.object.MovedRow;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.client.routing.Partitions;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.runtime.SourceSeek;
import io.cyxcloud.placement.topology.PlacementTopology;
import io.cyxcloud.placement.topology.ServedPartitions;
import io.cyxcloud.testkit.cluster.TestServer;
import io.cyxcloud.testkit.metadata.GrowingPlacement;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import io.cyxcloud.testkit.metadata.InMemoryTask;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Folds the same commands with this build and with {@link NextRelease}. */
public class NextReleaseTest {
    private static final int OLD = NextRelease.RULES - 1;
    private static final int NEW = NextRelease.RULES;
    private static final UUID ID = new UUID(1, 2);
    private static final BucketId BUCKET = new BucketId(ID);
    private static final String MOVING_KEY =
            Stream.iterate("k", key -> key + "k")
                    .filter(key -> Partitions.of(BUCKET, key, 4) == 2)
                    .findFirst()
                    .orElseThrow();
    private static final AvroCodec<ObjectCommand> COMMANDS = AvroCodec.strict(ObjectCommand.class);

    @Test
    void aChangedRuleAndSchemaApplyOnlyFromTheirOffsetOn(@TempDir Path home) throws Exception {
        List<String> original = fold(List.of(OLD, OLD));
        assertThat(original).allMatch(result -> result.startsWith("BucketDone"));
        assertThatThrownBy(() -> fold(List.of(OLD, NEW))).isInstanceOf(RulesException.class);

        byte[][] rows = releasedRows();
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

            var adopt =
                    next.loadClass(getClass().getName())
                            .getMethod("adopt", byte[].class, byte[].class);
            assertThat((List<?>) adopt.invoke(null, (Object[]) rows))
                    .hasSize(2)
                    .allMatch(found -> found.toString().matches(".*etag=released.*added=0.*"));
            assertThat(next.loadClass(getClass().getName()).getMethod("attributes").invoke(null))
                    .as("for a cluster of this release")
                    .isEqualTo(attributes());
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

    public static byte[] attributes() {
        return AvroCodec.strict(ObjectAttributes.class).encodeOldest(ObjectAttributes.DEFAULT);
    }

    /** Returns an object's rows as a command of a growth, and as a file of a checkpoint. */
    private static byte[][] releasedRows() {
        var parent = new InMemoryPlacement();
        var body =
                new ObjectBody.Inline(
                        new WrappedKey("k", Bytes.copyOf(new byte[60]), Bytes.copyOf(new byte[8])),
                        Bytes.ofHex("00"),
                        1);
        var version =
                new ObjectVersion(
                        new ObjectIdentity(new VersionId(ID), 1),
                        ObjectContent.withoutParts("released", Map.of(), body),
                        ObjectAttributes.DEFAULT);
        send(
                parent,
                0,
                ObjectCommand.CommitObject.withoutAnnotations(
                        new CommandId(ID),
                        BUCKET,
                        MOVING_KEY,
                        version,
                        new WriteCondition.Always()));
        send(parent, 0, step(GrowthStep.BEGIN));
        var page =
                (MetadataResponse.MovingRowsResponse)
                        parent.route()
                                .query(
                                        new MetadataQuery.FindMovingRows(0, Bytes.EMPTY),
                                        TestServer.WAIT_MAX);
        List<MovedRow> rows = page.children().getFirst().rows();
        try (var file = new ContainerFile<>(LogBackup.ROWS)) {
            rows.forEach(row -> file.add(new StateRow(row.key(), row.value())));
            return new byte[][] {COMMANDS.encode(page(rows)), file.finish()};
        }
    }

    /** Fills a new partition from each of the two, and returns the object that it then serves. */
    public static List<String> adopt(byte[] command, byte[] file) {
        var saved =
                Stream.generate(ContainerFile.pairs(file, LogBackup.ROWS))
                        .takeWhile(Objects::nonNull)
                        .map(pair -> MovedRow.of(pair[0], pair[1]))
                        .toList();
        List<String> found = new ArrayList<>();
        for (ObjectCommand page : List.of(COMMANDS.decode(command), page(saved))) {
            var cluster = new InMemoryPlacement();
            cluster.addPartitions(4);
            for (int parent = 0; parent < 2; parent++) {
                send(
                        cluster,
                        parent,
                        step(GrowthStep.BEGIN),
                        step(GrowthStep.SEAL),
                        step(GrowthStep.SWITCH),
                        step(GrowthStep.OPEN));
                send(
                        cluster,
                        parent + 2,
                        step(GrowthStep.CLEAR),
                        parent == 0 ? page : page(List.of()),
                        step(GrowthStep.OPEN));
            }
            found.add(cluster.metadata().object(BUCKET, MOVING_KEY).toString());
        }
        return found;
    }

    private static ObjectCommand page(List<MovedRow> rows) {
        return new ObjectCommand.AdoptRows(
                GrowingPlacement.id(), 4, 0, Bytes.EMPTY, Bytes.ofHex("ff"), rows, 9);
    }

    private static ObjectCommand step(GrowthStep step) {
        return new ObjectCommand.AdvanceGrowth(GrowingPlacement.id(), 4, 0, step);
    }

    private static void send(InMemoryPlacement to, int partition, ObjectCommand... commands) {
        for (ObjectCommand command : commands) {
            var _ = to.append(Topics.OBJECT_COMMANDS, partition, new byte[1], command);
        }
    }
}
