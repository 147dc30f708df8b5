package io.cyxcloud.cli.dev;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.server.config.ConfigLoader;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.config.Yaml;
import io.cyxcloud.server.error.OperatorException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The ports of a development cluster on 127.0.0.1. Ports that are not configured are chosen once
 * and saved in {@code dev.yaml}, because the log records the addresses of brokers and nodes. The
 * configuration sets the port of the first role of each kind.
 */
public record DevPorts(
        List<Integer> gateways,
        List<Integer> brokers,
        List<Integer> controllers,
        List<Integer> placements,
        List<Integer> nodes,
        int console,
        int database) {
    private static final String FILE = "dev.yaml";

    /** PostgreSQL's default port. */
    private static final int DATABASE = 5_432;

    /** The number of roles of each kind. */
    record Counts(int gateways, int brokers, int placements, int nodes) {
        static Counts of(CyxConfig.Dev dev) {
            return new Counts(dev.gateways(), dev.brokers(), dev.placements(), dev.nodes());
        }
    }

    public DevPorts {
        gateways = List.copyOf(gateways);
        brokers = List.copyOf(brokers);
        controllers = List.copyOf(controllers);
        placements = List.copyOf(placements);
        nodes = List.copyOf(nodes);
    }

    /** Returns the first gateway's port. */
    public int gateway() {
        return gateways.getFirst();
    }

    /** Returns the first broker's port. */
    public int broker() {
        return brokers.getFirst();
    }

    /** Returns the comma-separated addresses of all brokers. */
    public String bootstrapServers() {
        return addresses(brokers);
    }

    /** Returns the comma-separated addresses of all query servers. */
    public String queryServers() {
        return addresses(placements);
    }

    /** Changes settings so that a start has exactly these roles and ports. */
    public void keepIn(ConfigLoader settings) {
        Map.of(
                        "dev.gateways", gateways.size(),
                        "dev.brokers", brokers.size(),
                        "dev.placements", placements.size(),
                        "dev.nodes", nodes.size(),
                        "gateway.port", gateway(),
                        "broker.port", broker(),
                        "broker.controllerPort", controllers.getFirst(),
                        "placement.port", placements.getFirst(),
                        "console.port", console)
                .forEach((key, value) -> settings.set(key, String.valueOf(value), FILE));
    }

    /** Returns the ports saved by the last start in a directory, or empty if there was none. */
    public static Optional<DevPorts> read(Path root) {
        Path file = root.resolve(FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            JsonNode ports = Yaml.MAPPER.readTree(Files.readString(file)).path("ports");
            return Optional.of(
                    new DevPorts(
                            read(ports, "gateway"),
                            read(ports, "broker"),
                            read(ports, "controller"),
                            read(ports, "placement"),
                            read(ports, "nodes"),
                            ports.path("console").asInt(0),
                            ports.path("database").asInt(0)));
        } catch (IOException e) {
            throw new OperatorException(file + " cannot be read: " + e.getMessage(), e);
        }
    }

    /**
     * Assigns the ports for this start: configured ports first, then saved ports, then free ones.
     *
     * <p>On the first start, node ports that are in use are replaced by free ones. Any other port
     * that is in use is an error.
     */
    static DevPorts assign(CyxConfig config, Path root, Counts counts) {
        Optional<DevPorts> saved = read(root);
        if (saved.isPresent() && saved.get().brokers().size() != counts.brokers()) {
            throw new OperatorException(
                    "%s has the log of %d brokers: dev.brokers cannot be %d"
                            .formatted(root, saved.get().brokers().size(), counts.brokers()));
        }
        if (saved.isPresent() && saved.get().nodes().size() > counts.nodes()) {
            throw new OperatorException(
                    "%s has the data of %d nodes: dev.nodes cannot be %d"
                            .formatted(root, saved.get().nodes().size(), counts.nodes()));
        }
        Set<Integer> taken = new HashSet<>();
        DevPorts ports =
                new DevPorts(
                        pick(
                                config.gateway().port(),
                                saved.map(DevPorts::gateways),
                                counts.gateways(),
                                taken),
                        pick(
                                config.broker().port(),
                                saved.map(DevPorts::brokers),
                                counts.brokers(),
                                taken),
                        pick(
                                config.broker().controllerPort(),
                                saved.map(DevPorts::controllers),
                                counts.brokers(),
                                taken),
                        pick(
                                config.placement().port(),
                                saved.map(DevPorts::placements),
                                counts.placements(),
                                taken),
                        saved.map(DevPorts::nodes)
                                .filter(all -> all.size() == counts.nodes())
                                .orElseGet(() ->
                                        nodePorts(config.dev().nodePort(), counts.nodes(), taken)),
                        0,
                        0);
        ports.requireDistinct();
        ports.nodes().forEach(taken::add);
        int console =
                firstFree(taken, config.console().port(), saved.map(DevPorts::console).orElse(0));
        taken.add(console);
        return ports.with(
                console, firstFree(taken, saved.map(DevPorts::database).orElse(0), DATABASE));
    }

    private DevPorts with(int newConsole, int newDatabase) {
        return new DevPorts(
                gateways, brokers, controllers, placements, nodes, newConsole, newDatabase);
    }

    /**
     * Returns the first available preferred port, or any free port. For ports that only users need
     * to know.
     */
    private static int firstFree(Set<Integer> taken, int... preferred) {
        for (int candidate : preferred) {
            if (candidate != 0 && !taken.contains(candidate) && isFree(candidate)) {
                return candidate;
            }
        }
        return free(taken);
    }

    /** Throws if another process listens on one of the ports. */
    void requireFree() {
        gateways.forEach(port -> requireFree("gateway.port", port));
        brokers.forEach(port -> requireFree("broker.port", port));
        controllers.forEach(port -> requireFree("broker.controllerPort", port));
        placements.forEach(port -> requireFree("placement.port", port));
        nodes.forEach(port -> requireFree("a storage node's port (dev.nodePort)", port));
    }

    /** Saves the ports for the next start. */
    void write(Path root) {
        if (read(root).equals(Optional.of(this))) {
            return; // a full disk must not prevent a restart
        }
        ObjectNode file = Yaml.MAPPER.createObjectNode();
        ObjectNode ports = file.putObject("ports");
        gateways.forEach(ports.putArray("gateway")::add);
        brokers.forEach(ports.putArray("broker")::add);
        controllers.forEach(ports.putArray("controller")::add);
        placements.forEach(ports.putArray("placement")::add);
        nodes.forEach(ports.putArray("nodes")::add);
        ports.put("console", console);
        ports.put("database", database);
        try {
            DurableFiles.replace(root.resolve(FILE), Yaml.MAPPER.writeValueAsString(file));
        } catch (IOException e) {
            throw new OperatorException(
                    root.resolve(FILE) + " cannot be written: " + e.getMessage(), e);
        }
    }

    static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static List<Integer> read(JsonNode ports, String kind) {
        List<Integer> read = new ArrayList<>();
        ports.path(kind).forEach(port -> read.add(port.asInt()));
        return read;
    }

    private static String addresses(List<Integer> ports) {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    private void requireDistinct() {
        Set<Integer> seen = new HashSet<>();
        for (List<Integer> kind : List.of(nodes, gateways, brokers, controllers, placements)) {
            for (int port : kind) {
                if (!seen.add(port)) {
                    throw new OperatorException(
                            "port " + port + " is configured for two listeners");
                }
            }
        }
    }

    private static void requireFree(String key, int port) {
        if (!isFree(port)) {
            throw new OperatorException(
                    "port %d is in use: stop the process that listens on it, or change %s"
                            .formatted(port, key));
        }
    }

    private static List<Integer> pick(
            int configured, Optional<List<Integer>> saved, int count, Set<Integer> taken) {
        List<Integer> before = saved.orElse(List.of());
        List<Integer> picked = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int port;
            if (i == 0 && configured != 0) {
                port = configured;
            } else {
                port = i < before.size() ? before.get(i) : free(taken);
            }
            taken.add(port);
            picked.add(port);
        }
        return picked;
    }

    private static List<Integer> nodePorts(int first, int count, Set<Integer> taken) {
        List<Integer> candidate = IntStream.range(first, first + count).boxed().toList();
        if (first != 0 && candidate.stream().allMatch(p -> isFree(p) && !taken.contains(p))) {
            return candidate;
        }
        return IntStream.range(0, count).map(_ -> free(taken)).boxed().toList();
    }

    private static int free(Set<Integer> taken) {
        while (true) {
            try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                if (taken.add(socket.getLocalPort())) {
                    return socket.getLocalPort();
                }
            } catch (IOException e) {
                throw new OperatorException("there is no free port: " + e.getMessage(), e);
            }
        }
    }
}
