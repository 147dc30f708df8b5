package io.cyxcloud.cli.roles;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ServerCommandTest {
    @Test
    void aQuietServerStillPrintsWarnings() {
        ServerCommand quiet = CommandLine.populateCommand(new ServerCommand(), "--quiet", "/data");
        assertThat(quiet.prints("Stopping...")).isFalse();
        assertThat(quiet.prints("Warning: the setup failed at startup")).isTrue();
        assertThat(new ServerCommand().prints("Stopping...")).isTrue();
    }
}
