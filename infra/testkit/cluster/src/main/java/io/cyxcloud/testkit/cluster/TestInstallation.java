package io.cyxcloud.testkit.cluster;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The layout of an unpacked distribution over the test's JDK and class path. Commands then run with
 * the launcher's real JVM flags, and without a build.
 */
public final class TestInstallation {
    private TestInstallation() {}

    /** Creates the installation in a new directory, and returns the path of its launcher. */
    public static Path create(Path directory) throws IOException {
        Path lib = Files.createDirectories(directory.resolve("lib"));
        Files.createSymbolicLink(
                directory.resolve("runtime"), Path.of(System.getProperty("java.home")));
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes()
                .put(
                        Attributes.Name.CLASS_PATH,
                        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                                .map(entry -> Path.of(entry).toAbsolutePath().toUri().toString())
                                .collect(Collectors.joining(" ")));
        new JarOutputStream(Files.newOutputStream(lib.resolve("classes.jar")), manifest).close();
        return Files.copy(
                launcher(), directory.resolve("cyxcloud"), StandardCopyOption.COPY_ATTRIBUTES);
    }

    private static Path launcher() throws IOException {
        for (Path at = Path.of("").toAbsolutePath(); at != null; at = at.getParent()) {
            if (Files.isRegularFile(at.resolve("cyxcloud"))) {
                return at.resolve("cyxcloud");
            }
        }
        throw new IOException("the test must run inside the source tree");
    }
}
