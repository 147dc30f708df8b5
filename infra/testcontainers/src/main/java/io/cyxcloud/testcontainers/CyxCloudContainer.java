package io.cyxcloud.testcontainers;

import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

/**
 * A server with one disk, whose data ends with the container. {@link #start} returns once it
 * accepts uploads. Clients need the region {@code us-east-1} and path-style addressing. Configure
 * and start it on one thread.
 */
public final class CyxCloudContainer extends GenericContainer<CyxCloudContainer> {
    private static final int S3_PORT = 9_000;
    private static final int CONSOLE_PORT = 9_001;
    private static final String ACCESS_KEY = "CYXCLOUD_ROOT_ACCESS_KEY";
    private static final String SECRET_KEY = "CYXCLOUD_ROOT_SECRET_KEY";

    /** Uses an image such as {@code cyxcloud:latest}, with a random secret key. */
    public CyxCloudContainer(String image) {
        super(DockerImageName.parse(image));
        addExposedPorts(S3_PORT, CONSOLE_PORT);
        addEnv(ACCESS_KEY, "cyxcloud");
        addEnv(SECRET_KEY, UUID.randomUUID().toString()); // Docker publishes on all addresses
        addEnv("CYXCLOUD_MEMORY", "1GiB");
        setCommand("server", "/data");
        setWaitStrategy(
                Wait.forHttp("/readyz").forPort(S3_PORT).withStartupTimeout(Duration.ofMinutes(3)));
    }

    /** Adds a bucket to create at the start, which fails if the name is invalid. */
    public CyxCloudContainer withBucket(String name) {
        return withCommand(
                Stream.concat(Arrays.stream(getCommandParts()), Stream.of("--bucket=" + name))
                        .toArray(String[]::new));
    }

    /** Returns the S3 endpoint. Throws {@link IllegalStateException} before the start. */
    public URI endpoint() {
        return url(S3_PORT);
    }

    /** Returns the web console's URL. Throws {@link IllegalStateException} before the start. */
    public URI console() {
        return url(CONSOLE_PORT);
    }

    /** Returns the root access key, which the variable {@value #ACCESS_KEY} sets. */
    public String accessKey() {
        return Objects.requireNonNull(getEnvMap().get(ACCESS_KEY));
    }

    /** Returns the root secret key, which the variable {@value #SECRET_KEY} sets. */
    public String secretKey() {
        return Objects.requireNonNull(getEnvMap().get(SECRET_KEY));
    }

    private URI url(int port) {
        return URI.create("http://" + getHost() + ":" + getMappedPort(port));
    }
}
