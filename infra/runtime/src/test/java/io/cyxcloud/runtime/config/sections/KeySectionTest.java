package io.cyxcloud.runtime.config.sections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeySectionTest {
    /** Secrets encrypted under a key that no gateway has would be lost. */
    @Test
    void openExistingDoesNotCreateKeyFile(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("keys").resolve("master.key");
        CyxConfig.Ingest config =
                new ConfigLoader().flags(List.of("ingest.keyFile=" + file)).load().ingest();
        assertThatThrownBy(() -> KeySection.openExisting(config))
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining("does not exist: expected the cluster's key file");
        assertThat(file).doesNotExist();
        assertThat(KeySection.open(config)).isNotNull();
        assertThat(KeySection.openExisting(config)).isNotNull();
    }
}
