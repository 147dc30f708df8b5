package io.cyxcloud.placement.model;

import static io.cyxcloud.placement.model.PipedTopology.CHUNK;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkComplete;
import io.cyxcloud.events.chunk.ChunkEvent.QuorumSatisfied;
import io.cyxcloud.events.chunk.ChunkEvent.ShardsDraining;
import io.cyxcloud.events.disk.DiskEvent;
import io.cyxcloud.events.disk.DiskEvent.AdminCommandDecided;
import io.cyxcloud.events.disk.DiskEvent.DiskDraining;
import io.cyxcloud.events.disk.DiskEvent.DiskJoined;
import io.cyxcloud.events.disk.DiskEvent.DiskOffline;
import io.cyxcloud.events.disk.MembershipCommand.DrainDisk;
import io.cyxcloud.events.disk.MembershipCommand.ReportDrainProgress;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.runtime.EmittedOffsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a drain from the admin command, through the chunk partitions' counts, to completion. */
class DrainTopologyTest {
    private static final int DISKS = 8;

    @TempDir private Path stateDir;
    private PipedTopology topology;

    @BeforeEach
    void start() {
        topology = new PipedTopology(stateDir, EmittedOffsets.NONE);
    }

    @AfterEach
    void stop() {
        topology.close();
    }

    private void drain(long command) {
        DiskId disk = new DiskId("n0");
        topology.pipe(
                Topics.MEMBERSHIP_COMMANDS,
                RecordKeys.ofText("n0"),
                new DrainDisk(Given.command(command), disk, List.of(), 0));
    }

    private List<ReportDrainProgress> counts() {
        return topology.read(Topics.MEMBERSHIP_COMMANDS).stream()
                .map(ReportDrainProgress.class::cast)
                .toList();
    }

    @Test
    void diskGoesOfflineOnceItsShardsAreMoved() {
        topology.advanceSeconds(2, IntStream.range(0, DISKS));
        topology.placeAndStore();
        drain(1);
        topology.advanceSeconds(10, IntStream.range(0, DISKS));

        assertThat(topology.read(Topics.DISK_EVENTS))
                .filteredOn(event -> !(event instanceof DiskJoined))
                .hasExactlyElementsOfTypes(DiskDraining.class, AdminCommandDecided.class);
        assertThat(counts())
                .isNotEmpty()
                .allMatch(count -> count.shardCount() == 1 && count.bytes() == 100);
        List<ChunkEvent> chunkEvents = topology.read(Topics.CHUNK_EVENTS);
        assertThat(chunkEvents)
                .hasExactlyElementsOfTypes(
                        QuorumSatisfied.class, ChunkComplete.class, ShardsDraining.class);
        assertThat(((ShardsDraining) chunkEvents.getLast()).draining()).containsExactly(0);
        assertThat(
                        topology.served()
                                .chunk(0)
                                .chunks(CHUNK.stream(), 0, 1)
                                .getFirst()
                                .health()
                                .draining())
                .containsExactly(0);

        topology.stored(0, 6);
        topology.advanceSeconds(60, IntStream.range(0, DISKS));
        assertThat(topology.read(Topics.CHUNK_EVENTS))
                .singleElement()
                .isInstanceOfSatisfying(
                        ShardsDraining.class,
                        draining -> assertThat(draining.draining()).isEmpty());
        assertThat(topology.read(Topics.DISK_EVENTS))
                .singleElement()
                .isInstanceOf(DiskOffline.class);

        topology.advanceSeconds(15, IntStream.range(1, DISKS));
        assertThat(topology.read(Topics.DISK_EVENTS)).as("powered off").isEmpty();
        assertThat(topology.read(Topics.CHUNK_EVENTS)).as("powered off").isEmpty();
        assertThat(
                        topology.served()
                                .chunk(0)
                                .chunks(CHUNK.stream(), 0, 1)
                                .getFirst()
                                .health()
                                .availableCount())
                .isEqualTo(6);
    }

    @Test
    void retriedAdminCommandGetsSameResponseWithoutNewDecision() {
        topology.advanceSeconds(2, IntStream.range(0, 7));
        drain(1);
        drain(1);
        topology.pipe(
                Topics.MEMBERSHIP_COMMANDS,
                RecordKeys.ofText("n9"),
                new DrainDisk(Given.command(2), new DiskId("n9"), List.of(), 0));
        List<DiskEvent> events =
                topology.read(Topics.DISK_EVENTS).stream()
                        .filter(event -> !(event instanceof DiskJoined))
                        .toList();
        assertThat(events)
                .hasExactlyElementsOfTypes(
                        DiskDraining.class,
                        AdminCommandDecided.class,
                        AdminCommandDecided.class,
                        AdminCommandDecided.class);
        assertThat(((AdminCommandDecided) events.get(2)).rejection()).isEmpty();
        assertThat(((AdminCommandDecided) events.get(3)).rejection()).contains("no disk n9");
    }
}
