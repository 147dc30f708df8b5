package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.cluster.BenchCluster;
import io.cyxcloud.perf.cluster.BenchServer;
import io.cyxcloud.perf.cluster.ServerProcess;
import io.cyxcloud.perf.s3.S3Load;
import io.cyxcloud.server.machine.MachineOptions;
import java.io.File;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

/**
 * An installed MinIO server, configured to do the same work as CyxCloud: its default erasure code
 * (2+2 on four disks, 10+4 on 14), and encryption of every object. It syncs before it responds by
 * default.
 *
 * @param program the absolute path of the executable
 */
record Minio(Path program) implements Product {
    private static final String USER = "bench";
    private static final String SECRET = Base64.getEncoder().encodeToString(Product.randomKey());

    /** Returns the server that {@code --minio} names, or else the one on the PATH. */
    static Minio ofOption(CommandSpec spec, @Nullable Path option) {
        return Optional.ofNullable(option)
                .or(() -> find(System.getenv().getOrDefault("PATH", "")))
                .filter(Files::isRegularFile)
                .filter(Files::isExecutable)
                .map(program -> new Minio(program.toAbsolutePath()))
                .orElseThrow(() ->
                        new ParameterException(
                                spec.commandLine(),
                                (option == null
                                                ? "minio is not on the PATH"
                                                : option + " is not a program")
                                        + ". Install the MinIO server, for example with 'micromamba create -p"
                                        + " DIR -c conda-forge minio-server', and pass --minio DIR/bin/minio"));
    }

    /** Looks for {@code minio} in a search path such as the value of {@code PATH}. */
    static Optional<Path> find(String searchPath) {
        return Stream.of(searchPath.split(File.pathSeparator, -1))
                .filter(directory -> !directory.isEmpty())
                .map(directory -> Path.of(directory, "minio"))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }

    @Override
    public String name() {
        return "MinIO";
    }

    @Override
    public String description() throws InterruptedException {
        String version =
                ServerProcess.firstLineOf(program.toString(), "--version")
                        .map(line -> line.replaceAll("^.* version | \\(.*$", ""))
                        .orElse("unknown version");
        return version + ", encryption";
    }

    @Override
    public void start(Disks disks, Path directory, List<BenchServer> started)
            throws IOException, InterruptedException {
        Map<Path, URI> endpoints = new LinkedHashMap<>();
        List<String> drives = new ArrayList<>();
        for (Path machine : disks.machinesIn(directory)) {
            URI endpoint = URI.create("http://127.0.0.1:" + MachineOptions.freePort());
            endpoints.put(machine, endpoint);
            String prefix = disks.machineCount() == 1 ? "" : endpoint.toString();
            disks.of(machine).forEach(disk -> drives.add(prefix + disk));
        }
        for (var machine : endpoints.entrySet()) {
            started.add(launch(machine.getKey(), machine.getValue(), drives));
        }
        for (BenchServer server : started) {
            URI health = server.endpoint().resolve("/minio/health/cluster");
            server.process().await(() -> Product.httpStatus(health) == HttpURLConnection.HTTP_OK);
        }
    }

    @Override
    public void awaitRebuilt(Path machine, Path disk, List<String> keys)
            throws InterruptedException {
        for (String key : keys) {
            Path file = disk.resolve(S3Load.BUCKET, key, "xl.meta");
            BenchCluster.await(() -> Files.exists(file));
        }
    }

    private BenchServer launch(Path machine, URI endpoint, List<String> drives) throws IOException {
        String address = "--address=" + endpoint.getAuthority();
        var builder =
                new ProcessBuilder(program.toString(), "server", address, "--certs-dir=certs");
        builder.directory(machine.toFile()).command().addAll(drives);
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(key -> key.startsWith("MINIO_"));
        environment.put("MINIO_ROOT_USER", USER);
        environment.put("MINIO_ROOT_PASSWORD", SECRET);
        environment.put("MINIO_CI_CD", "on"); // accepts directories on the root disk
        // In a container, a cluster would otherwise wait forever for addresses other than loopback.
        environment.put("_MINIO_SERVER_LOCAL", endpoint.getAuthority());

        environment.put("MINIO_KMS_SECRET_KEY", "bench:" + SECRET);
        environment.put("MINIO_KMS_AUTO_ENCRYPTION", "on");
        environment.put("MINIO_UPDATE", "off");
        environment.put("MINIO_BROWSER", "off"); // its console would listen on every interface
        var process = new ServerProcess(name(), builder, machine.resolve("output"));
        return new BenchServer(endpoint, AwsBasicCredentials.create(USER, SECRET), process);
    }
}
