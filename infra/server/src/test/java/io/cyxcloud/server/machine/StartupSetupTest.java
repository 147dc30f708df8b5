package io.cyxcloud.server.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.events.thread.BlockingTask;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.metrics.HealthChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartupSetupTest {
    private final HealthChecks health = new HealthChecks();

    @Test
    void aBadFileLeavesTheDiskUntouched(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("setup.yaml"), "bucket: {}");
        Path disk = directory.resolve("disk");
        var settings =
                new ConfigLoader().environment(Map.of("CYXCLOUD_MACHINE_INIT", file.toString()));
        assertThatThrownBy(() ->
                        Machine.open(MachineOptions.of(settings, List.of(disk)), _ -> {}, _ -> {}))
                .hasMessageContaining("setup.yaml:1");
        assertThat(disk).doesNotExist();
    }

    @Test
    void aConflictStopsOnlyTheFoundingStart() throws InterruptedException {
        BlockingTask conflict =
                () -> {
                    throw AdminException.conflict("no policy");
                };
        health.expect(HealthChecks.SETUP);
        assertThatThrownBy(() -> StartupSetup.run(conflict, health, true, _ -> {}))
                .hasMessageContaining("no policy");
        assertThat(health.problemNow(HealthChecks.SETUP)).isPresent();

        StartupSetup.run(conflict, health, false, _ -> {});
        assertThat(health.problemNow(HealthChecks.SETUP)).isEmpty();
        assertThat(health.warnings()).singleElement().asString().contains("no policy");
    }

    @Test
    void anOutageIsRetried() throws InterruptedException {
        AtomicInteger count = new AtomicInteger();
        StartupSetup.run(
                () -> {
                    if (count.incrementAndGet() == 1) {
                        throw AdminException.unavailable("no metadata");
                    }
                },
                health,
                true,
                _ -> {});
        assertThat(count).hasValue(2);
    }
}
