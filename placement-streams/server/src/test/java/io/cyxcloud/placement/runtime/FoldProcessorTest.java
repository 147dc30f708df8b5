package io.cyxcloud.placement.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.model.FoldTask;
import io.cyxcloud.placement.model.TopicLog;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.topology.PlacementTopology;
import io.cyxcloud.placement.topology.ServedPartitions;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FoldProcessorTest {
    private static final FoldLimits LIMITS =
            new FoldLimits(MembershipLimits.DEFAULT, GarbageLimits.DEFAULT, 1, 1, _ -> {});

    private final TopicLog<ObjectCommand> log = new TopicLog<>(Topics.OBJECT_COMMANDS, 0);
    private final ServedPartitions served = new ServedPartitions();
    private final FoldTask task;
    private long soughtOffset;
    private long beginning;

    private final class Seek implements SourceSeek {
        @Override
        public boolean seek(TopicPartition source, long offset) {
            soughtOffset = offset;
            return true;
        }

        @Override
        public long beginning(TopicPartition source) {
            return beginning;
        }
    }

    FoldProcessorTest(@TempDir Path directory) {
        task =
                new FoldTask(
                        directory,
                        () ->
                                PlacementTopology.processor(
                                        AggregateKind.OBJECTS, served, LIMITS, new Seek()),
                        AggregateKind.OBJECTS,
                        0,
                        List.of(log));
        append(10, 11, 12);
        task.drain();
    }

    @Test
    void aRestartedTaskContinuesAtItsLastRecord() {
        assertThat(soughtOffset).as("an empty store reads from the beginning").isEqualTo(-1);
        append(13);
        restart();
        task.drain();

        assertThat(soughtOffset).isEqualTo(2);
        assertThat(has(13)).isTrue();
        assertThat(served.evidence().finding()).isEmpty();
    }

    @Test
    void rereadingTheSameLogIsNotReportedAsLoss() {
        append(13);
        task.read[0] = 0;
        task.drain();

        assertThat(has(13)).isTrue();
        assertThat(served.evidence().finding()).isEmpty();
    }

    @Test
    void offsetsReusedBeforeARestartStopTheFoldButNotItsReads() {
        log.entries.subList(1, 3).clear();
        append(21, 22, 23);
        restart();
        task.drain();

        assertStopped();
    }

    @Test
    void offsetsReusedAtRuntimeStopTheFoldButNotItsReads() {
        log.entries.subList(1, 3).clear();
        append(21, 22, 23);
        task.read[0] = 1; // the consumer is moved back to the truncation point
        task.drain();

        assertStopped();
    }

    @Test
    void anAnchorThatIsNotDeliveredStopsTheFold() {
        append(23);
        task.restart(); // as if a transaction marker now had the anchor's offset
        task.drain();

        assertStopped();
    }

    @Test
    void aCommandNeverGetsTheReplyOfALostCommandAtTheSameOffset() {
        assertThat(served.object(0).open().outcome(2, Given.command(12))).isPresent();
        assertThat(served.object(0).open().outcome(2, Given.command(22))).isEmpty();
    }

    @Test
    void aTaskThatTruncationHasOvertakenFailsWithoutAFinding() {
        append(13, 14);
        beginning = 4;
        task.read[0] = 4;

        assertThatThrownBy(task::drain).hasMessageContaining("truncated beyond offset 2");
        assertThat(has(14)).isFalse();
        assertThat(served.evidence().finding()).isEmpty();
    }

    @Test
    void anEmptyStoreDoesNotFoldATruncatedLog(@TempDir Path directory) {
        ServedPartitions other = new ServedPartitions();
        FoldTask empty =
                new FoldTask(
                        directory,
                        () ->
                                PlacementTopology.processor(
                                        AggregateKind.OBJECTS, other, LIMITS, new Seek()),
                        AggregateKind.OBJECTS,
                        0,
                        List.of(log));
        beginning = 1;
        empty.read[0] = 1;
        empty.drain();

        assertThat(other.evidence().finding().orElseThrow()).contains("its store is empty");
        assertThat(other.object(0).version(Given.BUCKET, "key12", null)).isNull();
    }

    private void assertStopped() {
        assertThat(served.evidence().finding().orElseThrow())
                .contains("cyx.object-commands-0", "offset 2");
        assertThat(has(12)).as("an acknowledged write stays readable").isTrue();
        assertThat(has(23)).isFalse();
        assertThat(served.object(0).open().outcome(3, Given.command(23))).isEmpty();
        assertThat(served.object(0).open().whenApplied(3)).isCompleted();
    }

    private void restart() {
        task.restart();
        task.read[0] = (int) soughtOffset;
    }

    private boolean has(int id) {
        return served.object(0).version(Given.BUCKET, "key" + id, null) != null;
    }

    private void append(int... ids) {
        for (int id : ids) {
            log.append(
                    CommitObject.withoutAnnotations(
                            Given.command(id),
                            Given.BUCKET,
                            "key" + id,
                            Given.version(id, 1),
                            new Always()),
                    1_000_000 + id);
        }
    }
}
