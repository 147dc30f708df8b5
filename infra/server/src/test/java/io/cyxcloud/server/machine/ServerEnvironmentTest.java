package io.cyxcloud.server.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.pki.RootCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerEnvironmentTest {
    private static final String ACCESS = "CYXCLOUD_ROOT_ACCESS_KEY";
    private static final String SECRET = "CYXCLOUD_ROOT_SECRET_KEY";

    @Test
    void rootKeysComeFromVariablesOrFiles(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), "minioadmin\n");
        Map<String, String> environment = Map.of(ACCESS, "abc", SECRET + "_FILE", file.toString());
        assertThat(ServerEnvironment.rootCredentials(environment))
                .contains(new RootCredentials("abc", "minioadmin"));
        assertThat(ServerEnvironment.rootCredentials(Map.of(ACCESS, "", SECRET, ""))).isEmpty();
        assertThat(new ConfigLoader().environment(environment).load()).isNotNull();
    }

    @Test
    void incompleteOrMalformedKeysAreRejected() {
        Map.of(
                        "set both", Map.of(ACCESS, "admin"),
                        "8 to 128", Map.of(ACCESS, "admin", SECRET, "short"),
                        "3 to 128", Map.of(ACCESS, "a/b", SECRET, "long enough"),
                        "set either", Map.of(ACCESS, "admin", ACCESS + "_FILE", "file"),
                        "cannot be read", Map.of(ACCESS + "_FILE", "/no/such/file"))
                .forEach((message, environment) ->
                        assertThatThrownBy(() -> ServerEnvironment.rootCredentials(environment))
                                .isInstanceOf(OperatorException.class)
                                .hasMessageContaining(message));
    }

    @Test
    void serversWithDifferentS3PortsChooseDifferentBlocks() {
        assertThat(PortChoice.choose(9_000, _ -> true).first()).isEqualTo(17_000);
        assertThat(PortChoice.choose(9_002, _ -> true).first()).isEqualTo(17_128);
        assertThat(PortChoice.choose(9_000, port -> port != 17_030).first()).isEqualTo(17_064);
        assertThatThrownBy(() -> PortChoice.choose(9_000, _ -> false))
                .hasMessageContaining("machine.port");
    }
}
