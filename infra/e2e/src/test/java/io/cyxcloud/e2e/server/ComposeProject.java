package io.cyxcloud.e2e.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.Yaml;

/**
 * Runs the services of a compose file as {@link Container}s. The test reaches them at their own
 * addresses, which it chooses, instead of through published ports. For one thread.
 */
final class ComposeProject implements AutoCloseable {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+):([-?])([^}]*)}");

    private static final Map<String, String> VARIABLES =
            Map.of(
                    "CYXCLOUD_ROOT_ACCESS_KEY", TestServer.ROOT.accessKey(),
                    "CYXCLOUD_ROOT_SECRET_KEY", TestServer.ROOT.secret());

    private static final Set<String> APPLIED_KEYS =
            Set.of("command", "environment", "healthcheck", "init", "mem_limit", "volumes");

    private static final Set<String> IGNORED_KEYS =
            Set.of("image", "networks", "ports", "restart", "stop_grace_period");

    /** Docker's init process is a build of it. */
    private static final Path TINI = Path.of("/usr/bin/tini-static");

    private final ContainerImage image;
    private final Path directory;
    private final Map<String, Container> services = new LinkedHashMap<>();
    private final Map<Container, List<String>> healthChecks = new LinkedHashMap<>();
    private final CloseableStack parts = new CloseableStack();

    /** Creates a project whose volumes stay in a directory after it is closed. */
    ComposeProject(ContainerImage image, Path directory) {
        this.image = image;
        this.directory = directory;
    }

    /** Starts all services and waits for their health checks, as {@code up --wait} does. */
    void up(Path file) throws IOException {
        String text =
                VARIABLE.matcher(Files.readString(file))
                        .replaceAll(use ->
                                use.group(2).equals("-")
                                        ? VARIABLES.getOrDefault(use.group(1), use.group(3))
                                        : requireNonNull(VARIABLES.get(use.group(1))));
        // The project's YAML mapper does not resolve anchors.
        JsonNode project = Json.MAPPER.valueToTree(new Yaml().load(text));
        MachineNetwork network = parts.add(new MachineNetwork());
        for (Map.Entry<String, JsonNode> service : project.get("services").properties()) {
            Container container =
                    parts.add(new Container(directory.resolve(service.getKey()), image, network));
            services.put(service.getKey(), container);
            configure(container, service.getValue());
            container.start();
        }
        services.values().forEach(this::awaitHealthy);
    }

    Container service(String name) {
        return requireNonNull(services.get(name), name);
    }

    void awaitHealthy(Container container) {
        List<String> test = healthChecks.getOrDefault(container, image.words("/Healthcheck/Test"));
        assertThat(test).startsWith("CMD");
        container.awaitSuccess(test.subList(1, test.size()));
    }

    private void configure(Container container, JsonNode service) throws IOException {
        assertThat(service.fieldNames())
                .toIterable()
                .allMatch(key -> APPLIED_KEYS.contains(key) || IGNORED_KEYS.contains(key));
        List<String> command = new ArrayList<>();
        if (service.path("init").asBoolean()) {
            container.bind(TINI, "/sbin/docker-init", "ro");
            command.addAll(List.of("/sbin/docker-init", "--"));
        }
        command.addAll(image.words("/Entrypoint"));
        command.addAll(List.of(service.get("command").asText().split(" ", -1)));
        container.runIn(image.config().get("WorkingDir").asText(), command);
        if (service.has("mem_limit")) {
            container.limitMemory(
                    Long.parseLong(service.get("mem_limit").asText().replaceFirst("g$", "")) << 30);
        }
        if (service.has("healthcheck")) {
            healthChecks.put(
                    container,
                    service.at("/healthcheck/test").valueStream().map(JsonNode::asText).toList());
        }
        service.path("environment")
                .forEachEntry((variable, value) -> container.setVariable(variable, value.asText()));
        for (JsonNode volume : service.get("volumes")) {
            String[] names = volume.asText().split(":", -1);
            Path source = directory.resolve(names[0]);
            container.bind(
                    names[0].startsWith(".")
                            ? Files.createDirectories(source)
                            : image.volume(source, names[1]),
                    names[1],
                    "rw");
        }
    }

    /** Removes the containers and the network, as {@code down} does. */
    @Override
    public void close() {
        parts.close();
    }
}
