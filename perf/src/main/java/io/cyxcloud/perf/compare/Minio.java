package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.cluster.BenchServer;
import io.cyxcloud.perf.cluster.ServerProcess;
import io.cyxcloud.server.machine.run.MachineOptions;
import java.io.File;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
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
    private static final int HEALTH_TIMEOUT_MS = 2_000;
    private static final SecureRandom RANDOM = new SecureRandom();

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
    public BenchServer start(Layout layout, int diskCount, Path directory)
            throws IOException, InterruptedException {
        if (layout != Layout.DIRECT) {
            throw new IllegalArgumentException("this workload needs --baseline");
        }
        String address = "127.0.0.1:" + MachineOptions.freePort();
        String secret = randomKey();
        ProcessBuilder builder =
                new ProcessBuilder(
                                program.toString(),
                                "server",
                                "--address",
                                address,
                                "--certs-dir",
                                "certs",
                                directory
                                        .resolve(diskCount == 1 ? "d1" : "d{1..." + diskCount + "}")
                                        .toString())
                        .directory(directory.toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(key -> key.startsWith("MINIO_"));
        environment.put("MINIO_ROOT_USER", USER);
        environment.put("MINIO_ROOT_PASSWORD", secret);
        environment.put("MINIO_CI_CD", "on"); // accepts directories on the root disk

        environment.put("MINIO_KMS_SECRET_KEY", "bench:" + randomKey());
        environment.put("MINIO_KMS_AUTO_ENCRYPTION", "on");
        environment.put("MINIO_UPDATE", "off");
        environment.put("MINIO_BROWSER", "off"); // its console would listen on every interface
        URI endpoint = URI.create("http://" + address);
        ServerProcess process = new ServerProcess(name(), builder, directory.resolve("output"));
        try {
            process.await(() -> isHealthy(endpoint));
            return new BenchServer(endpoint, AwsBasicCredentials.create(USER, secret), process);
        } catch (IOException | InterruptedException | RuntimeException e) {
            process.close();
            throw e;
        }
    }

    @Override
    public void pullDisks(Path directory, int count) {
        throw new IllegalArgumentException("this workload needs --baseline");
    }

    private static boolean isHealthy(URI endpoint) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection)
                        endpoint.resolve("/minio/health/cluster")
                                .toURL()
                                .openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(HEALTH_TIMEOUT_MS);
        connection.setReadTimeout(HEALTH_TIMEOUT_MS);
        try {
            return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException notListening) {
            return false;
        } finally {
            connection.disconnect();
        }
    }

    /** Returns 256 random bits in Base64. */
    private static String randomKey() {
        byte[] key = new byte[32];
        RANDOM.nextBytes(key);
        return Base64.getEncoder().encodeToString(key);
    }
}
