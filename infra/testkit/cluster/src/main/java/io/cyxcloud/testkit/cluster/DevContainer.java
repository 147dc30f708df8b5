package io.cyxcloud.testkit.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.BindMode;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

/**
 * Runs {@code cyxcloud dev} in a container of the image named by {@code CYX_IMAGE}. It uses the
 * host network and a host directory that already contains the assigned ports.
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

    static GenericContainer<?> start(Path directory, List<String> settings) throws IOException {
        String image = System.getenv().getOrDefault("CYX_IMAGE", "cyxcloud");
        String owner = Files.getAttribute(directory, "unix:uid").toString();
        Stream<String> options = settings.stream().flatMap(one -> Stream.of("--set", one));
        GenericContainer<?> container =
                new GenericContainer<>(DockerImageName.parse(image))
                        .withNetworkMode("host")
                        .withFileSystemBind(
                                directory.toString(), directory.toString(), BindMode.READ_WRITE)
                        .withCreateContainerCmdModifier(create -> create.withUser(owner))
                        .withCommand(
                                Stream.concat(Stream.of("dev"), options).toArray(String[]::new))
                        .waitingFor(
                                Wait.forLogMessage(".*Ready.*", 1)
                                        .withStartupTimeout(START_TIMEOUT));
        container.start();
        return container;
    }
}
