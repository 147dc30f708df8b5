package io.cyxcloud.placement.integrity;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.value.OwnerId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.chunk.core.ReferenceChecksum;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CheckpointCutTest {
    private static final StreamId STREAM = new StreamId(new UUID(1, 1));
    private static final OwnerId OWNER = new OwnerId(new UUID(2, 2));
    private static final StreamEvent.ForStream REFERENCE =
            new StreamEvent.StreamReferenced(STREAM, OWNER, 1, 0, 10, 1_000, null, null);
    private static final StreamEvent.ForStream RELEASE =
            new StreamEvent.StreamReleased(STREAM, OWNER, 0, 11, 2_000, false, 0, null);

    private final CheckpointCut cut = new CheckpointCut();

    /** The object store has folded the commands up to the reference, and not the release. */
    @BeforeEach
    void addObjectStore() {
        cut.addRow(AggregateKind.OBJECTS, 0, StoreKeys.position(0).get(), longs(10, 0));
        cut.addRow(
                AggregateKind.OBJECTS,
                0,
                StoreKeys.referenceChecksum(0).get(),
                longs(ReferenceChecksum.hash(REFERENCE), 0));
    }

    @Test
    void includesEventsInFlightButNotThoseOfLaterCommands() {
        cut.addStreamEvent(0, 5, REFERENCE);
        cut.addStreamEvent(0, 6, RELEASE);

        assertThat(cut.includes(0, 5, REFERENCE)).isTrue();
        assertThat(cut.includes(0, 6, RELEASE)).isFalse();
        assertThat(mismatch()).isEmpty();
    }

    @Test
    void rejectsAMissingReference() {
        assertThat(mismatch()).isPresent();
    }

    @Test
    void rejectsAChunkStoreThatHasFoldedTheReleaseOfALostCommand() {
        cut.addRow(
                AggregateKind.CHUNKS,
                0,
                StoreKeys.referenceChecksum(0).get(),
                ReferenceChecksum.EMPTY.add(REFERENCE).add(RELEASE).toRow());

        assertThat(mismatch().orElseThrow()).contains("references");
    }

    private Optional<String> mismatch() {
        try (var log = new RecordCursor(new LogReader(new MockConsumer<>("none")), Duration.ZERO)) {
            return cut.mismatch(log, List.of());
        }
    }

    private static byte[] longs(long first, long second) {
        return ByteBuffer.allocate(2 * Long.BYTES).putLong(first).putLong(second).array();
    }
}
