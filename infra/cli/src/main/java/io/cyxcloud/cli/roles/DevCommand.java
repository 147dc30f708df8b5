package io.cyxcloud.cli.roles;

import io.cyxcloud.cli.dev.DevCluster;
import io.cyxcloud.cli.options.ConfigOptions;
import io.cyxcloud.server.config.ConfigLoader;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.process.LogSetup;
import io.cyxcloud.server.process.ShutdownSignal;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs a complete cluster on this machine until Ctrl-C. */
@Command(name = "dev", description = "Run a complete cluster on this machine.")
public final class DevCommand implements Callable<Integer> {
    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Directory for all cluster data. Default: data.")
    private @Nullable Path data;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "Port of the S3 gateway on 127.0.0.1. Default: 9000.")
    private @Nullable String port;

    @Option(names = "--processes", description = "Run each role in a separate process.")
    private boolean processes;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description =
                    "Number of storage nodes, spread over four datacenters: 1 to 200."
                            + " Can only be increased once there is data. Default: 14.")
    private @Nullable String nodes;

    @Option(
            names = "--brokers",
            paramLabel = "N",
            description =
                    "Number of Kafka brokers, one process each. Cannot be changed after the first"
                            + " start. Default: 1.")
    private @Nullable String brokers;

    @Option(
            names = "--placements",
            paramLabel = "N",
            description =
                    "Number of metadata instances. If more than one, each runs in a separate"
                            + " process. Default: 1.")
    private @Nullable String placements;

    @Option(
            names = "--gateways",
            paramLabel = "N",
            description =
                    "Number of gateways. If more than one, each runs in a separate process."
                            + " Default: 1.")
    private @Nullable String gateways;

    @Option(
            names = "--projection",
            description =
                    "Project the event log into PostgreSQL tables. Starts a server from the"
                            + " installed PostgreSQL unless projection.jdbcUrl is set.")
    private boolean projection;

    @Option(
            names = "--no-restart",
            description = "Do not restart processes that exit unexpectedly.")
    private boolean noRestart;

    @Mixin private ConfigOptions config = new ConfigOptions();

    @Override
    public Integer call() throws Exception {
        long startNs = System.nanoTime();
        ConfigLoader loader = settings();
        CyxConfig loaded = loader.load();
        CyxConfig.Dev dev = loaded.dev();
        LogSetup.toFile(dev.dataDir().resolve("logs").resolve("dev.log"));
        ShutdownSignal stop = ShutdownSignal.install(false);
        try (DevCluster cluster = DevCluster.prepare(loader, DevCommand::print)) {
            printBanner(
                    cluster, dev, loaded.gateway().tlsCertificate().isEmpty() ? "http" : "https");
            try {
                cluster.start();
            } catch (Exception e) {
                stop.startupFinished();
                if (!stop.isRequested()) {
                    throw e;
                }
            }
            if (!stop.isRequested()) {
                print("Ready in %.1f s. Ctrl-C stops it.".formatted(seconds(startNs)));
            }
            stop.await();
            print("Stopping...");
        }
        return 0;
    }

    private ConfigLoader settings() {
        ConfigLoader loader = config.loader();
        if (data != null) {
            loader.set("dev.dataDir", data.toString(), "--data");
        }
        if (port != null) {
            loader.set("gateway.port", port, "--port");
        }
        if (nodes != null) {
            loader.set("dev.nodes", nodes, "--nodes");
        }
        if (brokers != null) {
            loader.set("dev.brokers", brokers, "--brokers");
        }
        if (placements != null) {
            loader.set("dev.placements", placements, "--placements");
        }
        if (gateways != null) {
            loader.set("dev.gateways", gateways, "--gateways");
        }
        if (processes) {
            loader.set("dev.processes", "true", "--processes");
        }
        if (projection) {
            loader.set("dev.projection", "true", "--projection");
        }
        if (noRestart) {
            loader.set("dev.restart", "false", "--no-restart");
        }
        return loader;
    }

    private static void printBanner(DevCluster cluster, CyxConfig.Dev dev, String scheme) {
        String endpoint = scheme + "://127.0.0.1:" + cluster.ports().gateway();
        print(
                "CyxCloud: %d storage nodes in %d datacenters, data in %s"
                        .formatted(
                                dev.nodes(),
                                Math.min(dev.nodes(), dev.datacenters()),
                                dev.dataDir()));
        for (int port : cluster.ports().gateways()) {
            print("  endpoint    " + scheme + "://127.0.0.1:" + port);
        }
        if (dev.console()) {
            print("  console     " + scheme + "://127.0.0.1:" + cluster.ports().console());
        }
        if (dev.projection()) {
            print("  tables      " + cluster.tables());
        }
        if (!cluster.isFresh()) {
            print("  credentials in " + cluster.credentialsFile());
            return;
        }
        String dataOption = dev.dataDir().equals(Path.of("data")) ? "" : " --data " + dev.dataDir();
        print("  access key  " + cluster.credentials().accessKey());
        print("  secret key  " + cluster.credentials().secret());
        print("  (kept in " + cluster.credentialsFile() + ")");
        print("Try, in another terminal:");
        print(
                "  AWS_SHARED_CREDENTIALS_FILE=%s AWS_REGION=us-east-1 aws --endpoint-url %s s3 mb s3://first"
                        .formatted(cluster.credentialsFile(), endpoint));
        print("  ./cyxcloud events --follow" + dataOption);
        print(
                "  AWS_SHARED_CREDENTIALS_FILE=%s ./cyxcloud bench s3 --endpoint %s --size 4MiB --concurrency 8 --seconds 10"
                        .formatted(cluster.credentialsFile(), endpoint));
    }

    private static void print(String line) {
        System.out.println(line);
        System.out.flush();
    }

    private static double seconds(long sinceNs) {
        return (System.nanoTime() - sinceNs) / 1e9;
    }
}
