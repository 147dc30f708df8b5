package io.cyxcloud.runtime.metrics;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.ResourceBudget;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.CarrierWatch;
import io.cyxcloud.runtime.process.FileOwners;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns this process's metrics and health checks and the admin port that serves them. It opens
 * before the roles and closes after them, so a process that is still waiting to start can report
 * why.
 */
public final class ProcessMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessMonitor.class);

    private final ProcessMeters meters = new ProcessMeters();
    private final HealthChecks healthChecks = new HealthChecks();
    private final CarrierWatch carriers = new CarrierWatch();
    private @Nullable AdminServer server;
    private @Nullable Path targetFile;

    private ProcessMonitor() {}

    /** Creates a monitor that opens no port, for short-lived commands. */
    public static ProcessMonitor withoutServer() {
        return new ProcessMonitor();
    }

    /**
     * Starts serving on the configured address.
     *
     * @param kind the role that this process runs, or {@code server}
     * @param defaultPort the port to use if none is configured; if it is taken, any free port is
     *     used
     * @throws OperatorException if the configured address cannot be bound
     */
    public static ProcessMonitor serve(CyxConfig.Metrics config, String kind, int defaultPort) {
        ProcessMonitor monitor = new ProcessMonitor();
        try {
            AdminServer server = monitor.listen(config, defaultPort);
            monitor.server = server;
            monitor.meters.watchProcess();
            monitor.carriers.start();
            InetSocketAddress address = server.address();
            LOG.info("metrics on http://{}:{}/metrics", config.host(), address.getPort());
            if (!config.targetFile().toString().isEmpty()) {
                monitor.targetFile = config.targetFile().toAbsolutePath();
                writeTargetFile(monitor.targetFile, config.host() + ":" + address.getPort(), kind);
            }
            return monitor;
        } catch (IOException e) {
            monitor.close();
            throw new OperatorException(
                    "cannot serve metrics on %s:%d: %s (check metrics.host, metrics.port and metrics.targetFile)"
                            .formatted(config.host(), config.port(), e.getMessage()),
                    e);
        }
    }

    /** Exports the total of the process's budget. */
    public void export(ResourceBudget.Memory memory) {
        meters.group().gauge(Metric.MEMORY_BUDGET_BYTES, memory::totalBytes);
    }

    public ProcessMeters meters() {
        return meters;
    }

    public HealthChecks healthChecks() {
        return healthChecks;
    }

    @Override
    public void close() {
        if (targetFile != null) {
            try {
                Files.deleteIfExists(targetFile);
            } catch (IOException e) {
                LOG.warn("could not delete {}: {}", targetFile, e.toString());
            }
        }
        if (server != null) {
            server.close();
        }
        meters.close();
        carriers.close();
    }

    private AdminServer listen(CyxConfig.Metrics config, int defaultPort) throws IOException {
        if (config.port() != 0) {
            return new AdminServer(config.host(), config.port(), meters, healthChecks);
        }
        try {
            return new AdminServer(config.host(), defaultPort, meters, healthChecks);
        } catch (BindException e) {
            LOG.debug("port {} is taken", defaultPort, e);
            return new AdminServer(config.host(), 0, meters, healthChecks);
        }
    }

    /** Atomically writes a Prometheus file-based service discovery target. */
    private static void writeTargetFile(Path file, String address, String kind) throws IOException {
        ObjectNode group = Json.MAPPER.createObjectNode();
        group.putArray("targets").add(address);
        group.putObject("labels").put("role", kind);
        FileOwners.createTrustedParents(file);
        DurableFiles.replace(file, Json.MAPPER.createArrayNode().add(group) + "\n");
    }
}
