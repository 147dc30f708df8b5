package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.server.broker.JournalFile;
import io.cyxcloud.server.broker.recovery.ReplicaFiles;
import io.cyxcloud.server.machine.disk.Disk;
import io.cyxcloud.server.machine.log.core.BrokerIds;
import io.cyxcloud.testkit.FileDamage;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Damages the replicas that led their partitions when the servers were killed. */
final class LeaderDamage {
    private static final String TOPIC = "cyx.object-commands";

    private LeaderDamage() {}

    /**
     * Flips a bit in the middle of another partition on each disk with a log replica. A disk that
     * led no partition has a follower damaged.
     */
    static void apply(List<DiskImage> images) throws IOException {
        List<Disk> replicas =
                images.stream()
                        .flatMap(image -> Disk.in(image.root()).stream())
                        .filter(disk -> Files.isDirectory(disk.log().resolve(TOPIC + "-0")))
                        .toList();
        assertThat(replicas).hasSize(3);
        Map<Integer, Integer> leaders = leaders(replicas.getFirst());
        for (Disk disk : replicas) {
            JournalFile.replay(
                    disk.log()); // or it would mend the damage without the other replicas
            int partition =
                    Collections.max(
                                    leaders.entrySet(),
                                    Comparator.comparing(led ->
                                            BrokerIds.disk(led.getValue()).equals(disk.name())))
                            .getKey();
            Path segment =
                    Collections.max(
                            files(disk.log().resolve(TOPIC + "-" + partition), ".log"),
                            Comparator.comparingLong(file -> file.toFile().length()));
            TestServer.report(
                    "flipping a bit of %s (%d bytes), led by broker %d"
                            .formatted(segment, Files.size(segment), leaders.remove(partition)));
            FileDamage.FLIPPED.apply(segment, 0.5);
        }
    }

    /** Returns each partition's last leader, according to a disk's KRaft snapshots and log. */
    private static Map<Integer, Integer> leaders(Disk disk) throws IOException {
        Map<Integer, Integer> leaders = new TreeMap<>();
        new ReplicaFiles(disk.log())
                .metadata()
                .image()
                .topics()
                .getTopic(TOPIC)
                .partitions()
                .forEach((index, partition) ->
                        leaders.put(
                                index,
                                partition.hasLeader()
                                        ? partition.leader
                                        : partition.preferredReplica()));
        return leaders;
    }

    private static List<Path> files(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        }
    }
}
