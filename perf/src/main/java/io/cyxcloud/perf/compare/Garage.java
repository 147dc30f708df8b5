package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.cluster.BenchServer;
import io.cyxcloud.perf.cluster.ServerProcess;
import io.cyxcloud.server.machine.MachineOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

/**
 * An installed Garage 2 server on one disk. Its syncs, which are off by default, are turned on. It
 * has no encryption with a server's key.
 *
 * @param program the absolute path of the executable
 */
record Garage(Path program) implements Product {
    private static final String ACCESS_KEY = "GK" + "0".repeat(24);
    private static final String SECRET = HexFormat.of().formatHex(Product.randomKey());

    @SuppressWarnings("InlineFormatString") // a whole file
    private static final String CONFIGURATION =
            """
            metadata_dir = "d1/metadata"
            data_dir = "d1/data"
            metadata_fsync = true
            data_fsync = true
            replication_factor = 1
            rpc_bind_addr = "127.0.0.1:%1$d"
            rpc_public_addr = "127.0.0.1:%1$d"
            rpc_secret = "%2$s"
            [s3_api]
            s3_region = "us-east-1"
            api_bind_addr = "%3$s"
            """;

    private static final String SETUP_SCRIPT =
            """
            "$0" layout assign --zone bench --capacity 1TB "$("$0" node id --quiet | cut -d@ -f1)"
            "$0" layout apply --version 1
            "$0" key import --yes "$1" "$2"
            "$0" key allow --create-bucket "$1"
            """;

    @Override
    public String name() {
        return "Garage";
    }

    @Override
    public String description() throws InterruptedException {
        return ServerProcess.firstLineOf(program.toString(), "--version")
                        .map(line -> line.replaceAll("^garage | \\[.*$", ""))
                        .orElse("unknown version")
                + ", syncs on, no encryption";
    }

    @Override
    public void start(Disks disks, Path directory, List<BenchServer> started)
            throws IOException, InterruptedException {
        Path machine = disks.machinesIn(directory).getFirst();
        Path file = machine.resolve("garage.toml");
        boolean isNew = Files.notExists(file);
        URI endpoint = URI.create("http://127.0.0.1:" + MachineOptions.freePort());
        Files.writeString(
                file,
                CONFIGURATION.formatted(
                        MachineOptions.freePort(), SECRET, endpoint.getAuthority()));
        var builder = new ProcessBuilder(program.toString(), "server").directory(machine.toFile());
        builder.environment().keySet().removeIf(key -> key.startsWith("GARAGE_"));
        builder.environment().put("GARAGE_CONFIG_FILE", file.toString());
        builder.environment().put("RUST_LOG", "warn"); // By default, it logs every request.
        var process = new ServerProcess(name(), builder, machine.resolve("output"));
        started.add(
                new BenchServer(endpoint, AwsBasicCredentials.create(ACCESS_KEY, SECRET), process));
        process.await(() -> Product.httpStatus(endpoint) > 0);
        if (isNew) {
            builder.command("sh", "-ec", SETUP_SCRIPT, program.toString(), ACCESS_KEY, SECRET);
            var _ = ServerProcess.run("Garage's setup", builder, machine.resolve("command"));
        }
    }
}
