package io.cyxcloud.kafka.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
            Map.of(DataFormat.LOG, "meta.properties", DataFormat.SHARDS, "segments");

    @TempDir private Path root;

    @Test
    void marksANewDirectoryAndAcceptsItOnceItHasData() throws IOException {
        Files.createDirectory(root.resolve("lost+found"));
        for (DataFormat kind : DATA.keySet()) {
            kind.require(root);
            Files.writeString(root.resolve(DATA.get(kind)), "data");
            kind.require(root);
        }
        assertThat(root.resolve("disk-format-" + DataFormat.SHARDS.version())).isEmptyFile();
    }

    @Test
    void rejectsUnmarkedDataAndLeavesItUnchanged() throws IOException {
        for (DataFormat kind : DATA.keySet()) {
            Path directory = Files.createDirectory(root.resolve(kind.name()));
            Path data = Files.writeString(directory.resolve(DATA.get(kind)), "data");
            assertThatThrownBy(() -> kind.require(directory))
                    .isInstanceOf(OperatorException.class)
                    .hasMessageContainingAll(
                            directory + " has data but no format marker", kind.fileName());
            assertThat(directory.toFile().list()).containsExactly(DATA.get(kind));
            assertThat(data).hasContent("data");
        }
    }

    @Test
    void rejectsANewerFormat() throws IOException {
        Files.createFile(root.resolve("disk-format-999"));
        assertThatThrownBy(() -> DataFormat.SHARDS.require(root))
                .hasMessageContaining("has shard format 999 from a newer version");
        Files.createDirectory(root.resolve("segments"));
        assertThatThrownBy(() -> DataFormat.SHARDS.restore(root)).hasMessageContaining("999");
        assertThat(root.toFile().list()).containsOnly("disk-format-999", "segments");
    }

    @Test
    void aBrokerDoesNotStartOnAnEarlierLog() throws IOException {
        Path log = Files.createDirectory(root.resolve("broker"));
        Files.createFile(log.resolve("meta.properties"));
        var config = new ConfigLoader().flags(List.of("machine.dataDir=" + root)).load();
        assertThatThrownBy(() -> BrokerServer.start(config, _ -> {}))
                .hasMessageContaining("no format marker");
        assertThat(log.toFile().list()).containsExactly("meta.properties");
    }
}
