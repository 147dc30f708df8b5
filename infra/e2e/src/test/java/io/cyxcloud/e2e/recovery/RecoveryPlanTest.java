package io.cyxcloud.e2e.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.DirectoryBackupStore;
import io.cyxcloud.backup.format.EncryptedBackupStore;
import io.cyxcloud.backup.format.SampleExport;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.server.machine.Machine;
import io.cyxcloud.server.machine.MachineOptions;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.testkit.cluster.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code recover --dry-run} on the disk of a server that has never started its roles. */
class RecoveryPlanTest {
    private static final String NOT_COMPARED = "the backup on the disks was not read";

    @Test
    void aDryRunChangesNothingAndSaysWhatItHasNotRead(@TempDir Path directory) throws Exception {
        Path first = directory.resolve("first");
        Machine.open(
                        new MachineOptions(
                                MachineOptions.onFreePort(new ConfigLoader()),
                                List.of(first),
                                List.of(),
                                "",
                                "",
                                false,
                                Map.of("RUNTIME_DIRECTORY", directory.resolve("run").toString())),
                        _ -> {},
                        _ -> {})
                .close();
        // A start would record the new path, replay the journal, and cut the segment's torn tail.
        Disk disk = Disk.in(Files.move(first, directory.resolve("moved"))).orElseThrow();
        Files.write(Files.createDirectories(disk.log()).resolve("journal"), new byte[1]);
        ShardEngine.open(disk.shards(), EngineConfig.ofCapacity(1L << 30)).close();
        Files.write(disk.shards().resolve("segments/segment-0000000000.seg"), new byte[8_192]);
        Path export = directory.resolve("export");
        BackupStore files =
                new EncryptedBackupStore(
                        new DirectoryBackupStore(export), FileKeyProvider.open(disk.keyFile()));
        for (String log : List.of("000000-original", "000001-clone")) {
            var _ =
                    new SampleExport(files.under("logs/" + log + "/steps/"))
                            .add(1, true, List.of());
        }
        List<String> before = describe(directory);

        assertThat(
                        Commands.output(
                                "recover",
                                disk.root().toString(),
                                "--from=" + export,
                                "--damaged",
                                "--dry-run"))
                .contains("Plan: ", "only the recovery itself replays", "also log 000000-original")
                .doesNotContain(NOT_COMPARED);
        assertThat(
                        Commands.output(
                                "recover",
                                "--from=" + export,
                                "--key-file=" + disk.keyFile(),
                                "--bootstrap=127.0.0.1:1",
                                "--dry-run"))
                .contains(NOT_COMPARED);

        assertThat(refusal(export, disk)).contains("may have a later backup");
        assertThat(refusal(export, disk, "--accept-loss"))
                .contains("000001-clone may be that of a clone");

        assertThat(describe(directory)).containsExactlyElementsOf(before);
    }

    private static String refusal(Path export, Disk disk, String... options) {
        Stream<String> command =
                Stream.of(
                        "recover",
                        "--yes",
                        "--from=" + export,
                        "--key-file=" + disk.keyFile(),
                        "--bootstrap=127.0.0.1:1");
        return Commands.output(
                1, Stream.concat(command, Stream.of(options)).toArray(String[]::new));
    }

    private static List<String> describe(Path directory) throws IOException {
        List<String> lines = new ArrayList<>();
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path path : tree.sorted().toList()) {
                lines.add(path + " " + Files.size(path) + " " + Files.getLastModifiedTime(path));
            }
        }
        return lines;
    }
}
