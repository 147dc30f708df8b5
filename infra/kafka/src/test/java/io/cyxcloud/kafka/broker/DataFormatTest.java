package io.cyxcloud.kafka.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.placement.server.PlacementService;
import io.cyxcloud.repair.RepairService;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.format.DataFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataFormatTest {
    private static final Map<DataFormat, String> DATA =
            Map.of(
                    DataFormat.BROKER,
                    "meta.properties",
                    DataFormat.DISK,
                    "segments",
                    DataFormat.METADATA,
                    PlacementService.APPLICATION_ID,
                    DataFormat.REPAIR,
                    RepairService.APPLICATION_ID);

    @TempDir private Path root;

    @Test
    void marksANewDirectoryAndAcceptsItOnceItHasData() throws IOException {
        Files.createDirectory(root.resolve("lost+found"));
        for (DataFormat kind : DataFormat.values()) {
            kind.require(root);
            Files.writeString(root.resolve(DATA.get(kind)), "data");
            kind.require(root);
        }
        assertThat(root.resolve("disk-format-" + DataFormat.VERSION)).isEmptyFile();
    }

    @Test
    void rejectsUnmarkedDataAndLeavesItUnchanged() throws IOException {
        for (DataFormat kind : DataFormat.values()) {
            Path directory = Files.createDirectory(root.resolve(kind.name()));
            Path data = Files.writeString(directory.resolve(DATA.get(kind)), "data");
            assertThatThrownBy(() -> kind.require(directory))
                    .isInstanceOf(OperatorException.class)
                    .hasMessageContainingAll(
                            directory + " has data format 1", "run the version that wrote");
            assertThat(directory.toFile().list()).containsExactly(DATA.get(kind));
            assertThat(data).hasContent("data");
        }
    }

    @Test
    void rejectsANewerFormat() throws IOException {
        Files.createFile(root.resolve("disk-format-999"));
        assertThatThrownBy(() -> DataFormat.DISK.require(root))
                .hasMessageContaining("has data format 999");
    }

    @Test
    void aBrokerDoesNotStartOnAnEarlierLog() throws IOException {
        Path log = Files.createDirectory(root.resolve("broker"));
        Files.createFile(log.resolve("meta.properties"));
        var config = new ConfigLoader().flags(List.of("machine.dataDir=" + root)).load();
        assertThatThrownBy(() -> BrokerServer.start(config, _ -> {}))
                .hasMessageContaining("has data format 1");
        assertThat(log.toFile().list()).containsExactly("meta.properties");
    }
}
