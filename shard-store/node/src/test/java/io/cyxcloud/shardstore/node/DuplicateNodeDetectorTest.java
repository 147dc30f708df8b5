package io.cyxcloud.shardstore.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskLocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how two processes with one node id detect each other and decide which one stops. */
final class DuplicateNodeDetectorTest {
    private static final Incarnation SELF = at(1000, 7001);

    @TempDir Path directory;

    private static Incarnation at(long startedMs, int port) {
        return new Incarnation(startedMs, new DiskEndpoint("127.0.0.1", port));
    }

    static Heartbeat heartbeat(Incarnation from, long sequence) {
        return new Heartbeat(
                new DiskId("dc1-r1-n1"),
                new DiskLocation("dc1", "r1"),
                from.endpoint(),
                1,
                0,
                0,
                from.startedMs(),
                sequence,
                "",
                "test",
                from.startedMs() + sequence,
                "",
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                -1,
                0,
                0);
    }

    @Test
    void ignoresSingleLateHeartbeat() {
        DuplicateNodeDetector detector = new DuplicateNodeDetector(Set.of(SELF), 0);
        assertThat(detector.observe(heartbeat(at(900, 7001), 44))).isEmpty();
        assertThat(detector.observe(heartbeat(at(900, 7001), 44))).isEmpty();
        assertThat(detector.observe(heartbeat(at(800, 7001), 45))).isEmpty();
    }

    @Test
    void detectsDuplicateAfterTwoHeartbeats() {
        DuplicateNodeDetector detector = new DuplicateNodeDetector(Set.of(SELF), 0);
        assertThat(detector.observe(heartbeat(at(900, 7009), 44))).isEmpty();
        assertThat(detector.observe(heartbeat(SELF, 1))).isEmpty();
        assertThat(detector.observe(heartbeat(at(900, 7009), 45))).contains(at(900, 7009));
    }

    @Test
    void ignoresSelfAndPredecessor() {
        DuplicateNodeDetector detector = new DuplicateNodeDetector(Set.of(SELF), 900);
        for (long sequence = 1; sequence < 5; sequence++) {
            assertThat(detector.observe(heartbeat(SELF, sequence))).isEmpty();
            assertThat(detector.observe(heartbeat(at(900, 7001), sequence))).isEmpty();
        }
    }

    @Test
    void ordersIncarnationsTotally() {
        assertThat(at(999, 9).isOlderThan(at(1000, 1))).isTrue();
        assertThat(at(1000, 1).isOlderThan(at(999, 9))).isFalse();
        assertThat(at(5, 1).isOlderThan(at(5, 2))).isNotEqualTo(at(5, 2).isOlderThan(at(5, 1)));
    }

    @Test
    void startTimesIncreaseAndCopiesAreDetected() throws IOException {
        List<Path> here = List.of(Files.createDirectory(directory.resolve("here")));
        assertThat(NodeStart.next(here, 500)).isEqualTo(new NodeStart(500, 0, false));
        NodeStart.next(here, 500).persist(here);
        assertThat(NodeStart.next(here, 400)).isEqualTo(new NodeStart(501, 500, false));
        assertThat(NodeStart.next(here, 900)).isEqualTo(new NodeStart(900, 500, false));

        List<Path> copy = List.of(Files.createDirectory(directory.resolve("copy")));
        Files.copy(here.getFirst().resolve("disk-start"), copy.getFirst().resolve("disk-start"));
        assertThat(NodeStart.next(copy, 900)).isEqualTo(new NodeStart(900, 500, true));
        Files.writeString(here.getFirst().resolve("disk-start"), "half a");
        assertThat(NodeStart.next(here, 900)).isEqualTo(new NodeStart(900, 0, true));
    }
}
