package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.kafka.broker.JournalFile;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.testkit.FileDamage;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Damages the object commands of killed servers, so that no replica is fit to lead. */
final class CommandLogDamage {
    private static final String TOPIC = "cyx.object-commands";

    private CommandLogDamage() {}

    /** Flips a bit in every replica of the partition, each in another place. */
    static void apply(List<DiskImage> images) throws IOException {
        List<Disk> replicas =
                images.stream()
                        .flatMap(image -> Disk.in(image.root()).stream())
                        .filter(disk -> Files.isDirectory(disk.log().resolve(TOPIC + "-0")))
                        .toList();
        assertThat(replicas).hasSize(3);

        for (Disk disk : replicas) {
            JournalFile.replay(
                    disk.log()); // or it would mend the damage without the other replicas

            Path segment =
                    Collections.max(
                            files(disk.log().resolve(TOPIC + "-0"), ".log"),
                            Comparator.comparingLong(file -> file.toFile().length()));
            TestServer.report(
                    "flipping a bit of %s (%d bytes)".formatted(segment, Files.size(segment)));
            FileDamage.FLIPPED.apply(segment, 0.2 + 0.3 * replicas.indexOf(disk));
        }
    }

    private static List<Path> files(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        }
    }
}
