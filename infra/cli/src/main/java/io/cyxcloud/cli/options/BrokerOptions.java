package io.cyxcloud.cli.options;

import io.cyxcloud.machine.disk.DiskLabel;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.sections.SchemaSection;
import io.cyxcloud.runtime.context.LogHistory;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.server.machine.LocalServer;
import io.cyxcloud.server.machine.MachineOptions;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options with which a client command connects to a cluster's brokers. */
public final class BrokerOptions {
    @Option(
            names = "--bootstrap",
            paramLabel = "HOST:PORT",
            description = "Broker address (default: that of the cluster in --data).")
    private @Nullable String bootstrap;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description =
                    "A disk of a server, or the parent of its disks. Default: the server in ./data, or the only one on this machine.")
    private @Nullable Path data;

    @Mixin private ConfigOptions config = new ConfigOptions();

    /** Returns the options of a command line that has at most {@code --data}. */
    static BrokerOptions of(@Nullable Path data) {
        BrokerOptions options = new BrokerOptions();
        options.data = data;
        return options;
    }

    /**
     * Waits a few seconds for a broker that has the topics, and returns the Kafka configuration.
     *
     * @param command the command name, reported as the source of the short wait limit
     */
    public CyxConfig.Kafka awaitKafka(String command) throws InterruptedException {
        return awaitCluster(command).kafka();
    }

    /**
     * Waits in the same way, and returns the full configuration, including metadata addresses and
     * TLS files.
     */
    public CyxConfig awaitCluster(String command) throws InterruptedException {
        CyxConfig loaded = awaitBroker(command);
        try (BrokerLink broker = new BrokerLink(loaded.kafka())) {
            broker.awaitTopics();
        }
        return loaded;
    }

    /** Waits in the same way, and opens the log with its archive. The caller must close it. */
    public LogHistory awaitHistory(String command) throws InterruptedException {
        return new LogHistory(awaitCluster(command));
    }

    /** Waits a few seconds for a broker, without requiring any topics. */
    public CyxConfig awaitBroker(String command) throws InterruptedException {
        CyxConfig loaded = load(command);
        SchemaSection.installSources(loaded);
        try (BrokerLink broker = new BrokerLink(loaded.kafka())) {
            broker.awaitBroker();
        }
        return loaded;
    }

    /** Returns whether a server runs, or a setting names a cluster. */
    public boolean hasCluster() {
        if (hasDisks()) {
            return LocalServer.ofDisk(System.getenv(), data()).isPresent();
        }
        ConfigLoader settings = loader(PeerRole.OPERATOR);
        return Stream.of("kafka.bootstrapServers", "kafka.properties", "tls.certificate")
                        .anyMatch(settings::isSet)
                || Files.exists(settings.load().tls().certificate());
    }

    /** Throws {@link OperatorException} unless {@link #hasCluster}. */
    public void requireCluster() {
        if (server().isEmpty() && !hasCluster()) {
            throw new OperatorException(
                    "no server of this user is running%s. Start 'cyxcloud server', or select a cluster with --endpoint or --config"
                            .formatted(isGiven() ? " on " + data() : ""));
        }
    }

    /** Returns whether an option other than {@code --data} changes the configuration. */
    public boolean hasOverrides() {
        return bootstrap != null || config.isGiven();
    }

    /** Returns whether {@code --bootstrap} or {@code --data} is given. */
    public boolean selectsBrokers() {
        return bootstrap != null || data != null;
    }

    /** Returns whether any of these options is given. */
    public boolean isGiven() {
        return data != null || hasOverrides();
    }

    /** Returns the given or default directory, which may not exist. */
    public Path data() {
        return data == null ? Path.of("data") : data;
    }

    /**
     * Returns the server on this machine that the options select. Without options, the one in
     * {@code ./data} comes first.
     *
     * @throws OperatorException if several servers run, or the server of the given disk does not
     */
    public Optional<LocalServer> server() {
        if (data != null) {
            Optional<LocalServer> server = LocalServer.ofDisk(System.getenv(), data);
            if (server.isEmpty() && hasDisks()) {
                throw new OperatorException(
                        ("no server of this user runs on %s. Start 'cyxcloud server', or run this"
                                        + " command as the server's user")
                                .formatted(data));
            }
            return server;
        }
        ConfigLoader given = config.loader();
        boolean namesCluster =
                bootstrap != null
                        || given.isSet("kafka.bootstrapServers")
                        || given.isSet("tls.certificate");
        return namesCluster
                ? Optional.empty()
                : LocalServer.ofDisk(System.getenv(), data())
                        // Another user may control the working directory.
                        .filter(server -> server.run().belongsToThisUser())
                        .or(() -> LocalServer.only(System.getenv()));
    }

    /** Returns whether {@code --data} is a disk, or the directory of {@code cyxcloud dev}. */
    private boolean hasDisks() {
        return data != null
                && (DiskLabel.existsIn(data)
                        || DiskLabel.existsIn(MachineOptions.disksIn(data, 1).getFirst()));
    }

    /** Loads the configuration without contacting the cluster. */
    public CyxConfig load(String command) {
        return loader(command).load();
    }

    /** Returns a loader for the same configuration. */
    public ConfigLoader loader(String command) {
        return loader(command, PeerRole.OPERATOR);
    }

    /** Returns only the settings that the user gave, for a command that runs the cluster itself. */
    public ConfigLoader settings() {
        return config.loader();
    }

    /**
     * Loads the configuration, keeping its wait limit, for a command that may precede the brokers.
     */
    public CyxConfig loadWithConfiguredWait() {
        return loader(PeerRole.OPERATOR).load();
    }

    /** Returns a configuration loader that uses the gateway's certificate. */
    ConfigLoader gatewayLoader(String command) {
        return loader(command, PeerRole.GATEWAY);
    }

    private ConfigLoader loader(String command, PeerRole role) {
        return loader(role).set("kafka.waitMax", "15s", command);
    }

    private ConfigLoader loader(PeerRole role) {
        ConfigLoader loader = config.loader();
        server().ifPresent(server -> server.configure(loader, role));
        if (bootstrap != null) {
            loader.set("kafka.bootstrapServers", bootstrap, "--bootstrap");
        }
        return loader;
    }
}
