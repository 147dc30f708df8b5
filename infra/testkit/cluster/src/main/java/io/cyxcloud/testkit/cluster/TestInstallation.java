package io.cyxcloud.testkit.cluster;

import static org.awaitility.Awaitility.await;

import io.cyxcloud.runtime.config.ConfigKey;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * An unpacked distribution of the jars that {@code infra/dist} has assembled, on the test's JDK.
 * Commands run with the launcher's real JVM flags and class archives, and without a build.
 * Thread-safe.
 */
public final class TestInstallation {
    /**
     * JVM flags for a process that does not live long enough for optimizing compilation to pay off.
     */
    public static final List<String> SHORT_LIVED =
            List.of(
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:-BytecodeVerificationRemote");

    private static final String LIBRARIES = "infra/dist/target/dist/lib";
    private static final Path HOME = Path.of("target/installation").toAbsolutePath();
    private static final Path LAUNCHER = HOME.resolve("cyxcloud");
    private static final Path ARCHIVES = HOME.resolve("archives");

    private static boolean isInstalled;

    private TestInstallation() {}

    /**
     * Returns the path of the launcher. All JVMs that test one build share its installation, with
     * the server's class archive, which pays off after about ten starts.
     */
    private static synchronized String launcher() throws IOException {
        if (!isInstalled) {
            isInstalled = true; // before the archive's server asks for the launcher
            Files.createDirectories(HOME);
            Path checkout = checkout();
            String build =
                    "%s %s %s"
                            .formatted(
                                    System.getProperty("java.home"),
                                    Files.getLastModifiedTime(checkout.resolve("cyxcloud")),
                                    Files.getLastModifiedTime(checkout.resolve(LIBRARIES)));
            Path stamp = HOME.resolve("build");
            try (FileChannel lock =
                            FileChannel.open(
                                    HOME.resolve("lock"),
                                    StandardOpenOption.CREATE,
                                    StandardOpenOption.WRITE);
                    FileLock _ = lock.lock()) {
                if (Files.notExists(stamp) || !Files.readString(stamp).equals(build)) {
                    install(checkout);
                    createArchive();
                    Files.writeString(stamp, build);
                }
            }
        }
        return LAUNCHER.toString();
    }

    private static void install(Path checkout) throws IOException {
        DirectoryTree.delete(ARCHIVES);
        Files.createDirectories(ARCHIVES);
        link("runtime", Path.of(System.getProperty("java.home")));
        link("lib", checkout.resolve(LIBRARIES).toRealPath());
        Files.copy(
                checkout.resolve("cyxcloud"),
                LAUNCHER,
                StandardCopyOption.COPY_ATTRIBUTES,
                StandardCopyOption.REPLACE_EXISTING);
    }

    /**
     * Prepares a command that inherits no settings from the environment.
     *
     * @param wrapper a command that replaces itself with the launcher, or an empty list
     */
    static ProcessBuilder command(
            List<String> wrapper, List<String> javaFlags, List<String> arguments)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(wrapper));
        builder.command().add(launcher());
        builder.command().addAll(arguments);
        builder.environment().keySet().removeIf(ConfigKey::isEnvironmentVariable);
        builder.environment().put("CACHE_DIRECTORY", ARCHIVES.toString());
        builder.environment().put("CYXCLOUD_JAVA_OPTS", String.join(" ", javaFlags));
        return builder;
    }

    /** The launcher would write it at the lowest priority, while the tests keep all cores busy. */
    private static void createArchive() throws IOException {
        Path directory = Files.createTempDirectory("cyx-archive");
        try (TestServer server = new TestServer(directory);
                TestBucketClient objects = server.client("first")) {
            server.addDisks(1);
            server.start(server.loopbackOptions());
            server.awaitReady();
            objects.createBucket();
            objects.put("object", 100_000);
            var _ = objects.get("object");
            server.stop();
            await("the server's class archive")
                    .atMost(TestServer.WAIT_MAX)
                    .until(() -> {
                        try (var files = Files.newDirectoryStream(ARCHIVES, "server-*.jsa")) {
                            return files.iterator().hasNext();
                        }
                    });
        } finally {
            DirectoryTree.delete(directory);
        }
    }

    private static void link(String name, Path target) throws IOException {
        Files.deleteIfExists(HOME.resolve(name));
        Files.createSymbolicLink(HOME.resolve(name), target);
    }

    private static Path checkout() throws IOException {
        for (Path at = Path.of("").toAbsolutePath(); at != null; at = at.getParent()) {
            if (Files.isRegularFile(at.resolve("cyxcloud"))) {
                return at;
            }
        }
        throw new IOException("the test must run inside the source tree");
    }
}
