package io.cyxcloud.e2e.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.e2e.support.DevProcess;
import io.cyxcloud.e2e.support.Shell;
import io.cyxcloud.server.process.ProcessProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that {@code cyxcloud dev} waits as long as startup makes progress and never leaves a child
 * process behind.
 */
@Tag("faults")
@SuppressWarnings("NullAway.Init") // JUnit sets the directory
class StartupIT {
    @TempDir private Path directory;

    @Test
    @Tag("long")
    void waitsForSlowBrokerAndSigtermAbortsStartup() throws IOException {
        try (DevProcess dev = start("kafka.waitMax=8s")) {
            ProcessHandle broker = dev.awaitBroker();
            for (int pauses = 0; pauses < 3; pauses++) {
                // The pauses add up to more than kafka.waitMax.
                String before = ProcessProgress.describe(broker);
                await().atMost(DevProcess.WAIT_MAX)
                        .until(() -> !ProcessProgress.describe(broker).equals(before));
                Shell.signal("STOP", broker);
                await().during(Duration.ofSeconds(3)).until(dev.handle()::isAlive);
                Shell.signal("CONT", broker);
            }
            Path log = directory.resolve("data/logs/dev.log");
            await().atMost(DevProcess.WAIT_MAX)
                    .until(() ->
                            !dev.handle().isAlive()
                                    || Files.readString(log).contains("starting placement"));
            dev.handle().destroy();

            assertThat(dev.awaitExitCode()).as(dev.output()).isZero();
            assertThat(dev.output())
                    .containsPattern("Waiting \\(\\d+ s\\): broker is starting, \\d+ MiB read")
                    .doesNotContain("Ready");
            assertThat(broker.isAlive()).isFalse();
        }
    }

    @Test
    void stalledBrokerFailsStartupAndIsKilled() throws IOException {
        try (DevProcess dev = start("kafka.waitMax=1s")) {
            ProcessHandle broker = dev.awaitBroker();
            Shell.signal("STOP", broker);

            assertThat(dev.awaitExitCode()).isOne();
            assertThat(dev.output()).containsPattern("broker is starting.*no progress for 1 s");
            assertThat(broker.isAlive()).isFalse();
        }
    }

    @Test
    @Tag("long")
    void reportsBrokerStartFailureImmediately() throws IOException {
        Files.writeString(Files.createDirectory(directory.resolve("data")).resolve("broker"), "");
        try (DevProcess dev = start("kafka.waitMax=1h", "dev.restart=false")) {
            assertThat(dev.awaitExitCode()).isOne();
            assertThat(dev.output())
                    .containsPattern(
                            "broker failed to start: .*cannot write to the broker directory");
        }
    }

    @Test
    void secondSignalKillsHungChild() throws IOException {
        try (DevProcess dev = start()) {
            ProcessHandle broker = dev.awaitBroker();
            Shell.signal("STOP", broker);
            Shell.signal("INT", dev.handle());
            await().atMost(DevProcess.WAIT_MAX).until(() -> dev.output().contains("Stopping"));
            Shell.signal("INT", dev.handle());

            assertThat(dev.awaitExitCode()).isEqualTo(130);
            boolean survived = broker.isAlive();
            broker.destroyForcibly();
            assertThat(survived).isFalse();
        }
    }

    @Test
    void startingBrokerExitsWhenParentIsKilled() throws IOException {
        try (DevProcess dev = start()) {
            ProcessHandle broker = dev.awaitBroker();
            await().atMost(DevProcess.WAIT_MAX)
                    .until(() -> Files.exists(directory.resolve("data/broker/meta.properties")));
            dev.handle().destroyForcibly();

            await().atMost(DevProcess.WAIT_MAX).until(() -> DevProcess.hasEnded(broker));
        }
    }

    private DevProcess start(String... settings) throws IOException {
        return new DevProcess(directory.resolve("data"), directory.resolve("dev.out"), settings);
    }
}
