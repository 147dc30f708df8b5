package io.cyxcloud.testkit.cluster;

import static java.util.Objects.requireNonNull;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.runtime.config.ConfigLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.BindMode;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

/**
 * Runs {@code cyxcloud dev} in a container of the image named by {@code CYX_IMAGE}. It shares the
 * network, the processes and the run directory with the host, so that commands find it.
 */
final class DevContainer {
    private static final Logger LOG = LoggerFactory.getLogger(DevContainer.class);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

    private DevContainer() {}

    /** Returns whether containers were requested and a container engine is available. */
    static boolean isEnabled() {
        if (!Boolean.getBoolean("containers")) {
            return false;
        }
        boolean possible = DockerClientFactory.instance().isDockerAvailable();
        LOG.warn(
                "clusters are {}",
                possible ? "containers" : "processes: no container engine is available");
        return possible;
    }

    static GenericContainer<?> start(Path directory, int diskCount, ConfigLoader settings)
            throws IOException {
        String image = System.getenv().getOrDefault("CYX_IMAGE", "cyxcloud");
        String owner =
                Files.getAttribute(Files.createDirectories(directory), "unix:uid").toString();
        Path config = Files.writeString(directory.resolve("settings.yaml"), settings.toYaml());
        String run =
                Files.createDirectories(
                                Path.of(System.getProperty("java.io.tmpdir"), "cyxcloud-" + owner),
                                DurableFiles.PRIVATE_DIRECTORY)
                        .toString();
        GenericContainer<?> container =
                new GenericContainer<>(DockerImageName.parse(image))
                        .withNetworkMode("host")
                        .withFileSystemBind(
                                directory.toString(), directory.toString(), BindMode.READ_WRITE)
                        .withFileSystemBind(run, run, BindMode.READ_WRITE)
                        .withEnv("RUNTIME_DIRECTORY", run)
                        .withCreateContainerCmdModifier(create ->
                                requireNonNull(create.withUser(owner).getHostConfig())
                                        .withPidMode("host"))
                        // The image's entry point gives up root, who may own the directories.
                        .withCreateContainerCmdModifier(
                                create -> create.withEntrypoint("/opt/cyxcloud/cyxcloud"))
                        .withCommand(
                                "dev",
                                "--data=" + directory,
                                "--disks=" + diskCount,
                                "--config=" + config)
                        .waitingFor(
                                Wait.forLogMessage(".*Ready.*", 1)
                                        .withStartupTimeout(START_TIMEOUT));
        container.start();
        return container;
    }
}
