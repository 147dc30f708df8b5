package io.cyxcloud.e2e.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs {@code deploy/helm/secrets} in a distribution layout whose launcher uses the test class
 * path.
 */
final class SecretsScript {
    private SecretsScript() {}

    /** Runs the script and returns its standard output. */
    static String run(Path directory, String... arguments)
            throws IOException, InterruptedException {
        Path script = directory.resolve("deploy/helm/secrets");
        Files.createDirectories(script.getParent());
        Files.copy(Path.of("../dist/deploy/helm/secrets"), script);
        Path launcher = directory.resolve("cyxcloud");
        Files.writeString(
                launcher,
                """
                #!/bin/bash
                exec '%s/bin/java' -XX:TieredStopAtLevel=1 -cp '%s' io.cyxcloud.cli.CyxCloud "$@"
                """
                        .formatted(
                                System.getProperty("java.home"),
                                System.getProperty("java.class.path")));
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
        return bash(directory, "", script, arguments);
    }

    /**
     * Runs the init container's script to unpack a Secret for the second pod of a role.
     *
     * @return the unpacked files, each checked to be readable only by its owner
     */
    static List<String> mount(Path directory, JsonNode secret, String role) throws Exception {
        Path from = Files.createDirectories(directory.resolve("mounted"));
        Path to = Files.createDirectories(directory.resolve("etc"));
        for (Map.Entry<String, JsonNode> file : secret.get("data").properties()) {
            Files.write(from.resolve(file.getKey()), file.getValue().binaryValue());
        }
        var _ =
                bash(
                        directory,
                        "cyx-%s-1".formatted(role),
                        Path.of("../dist/deploy/container/secrets").toAbsolutePath(),
                        role,
                        from.toString(),
                        to.toString());
        try (Stream<Path> files = Files.walk(to)) {
            return files.filter(Files::isRegularFile)
                    .peek(SecretsScript::requireOwnerOnly)
                    .map(file -> to.relativize(file).toString())
                    .sorted()
                    .toList();
        }
    }

    private static void requireOwnerOnly(Path file) {
        try {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .as(file.toString())
                    .isEqualTo("rw-------");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String bash(Path directory, String host, Path script, String... arguments)
            throws IOException, InterruptedException {
        File stdout = directory.resolve("printed").toFile();
        File stderr = directory.resolve("told").toFile();
        List<String> command = new ArrayList<>(List.of("bash", script.toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("HOSTNAME", host);
        builder.environment().put("RELAYS", "1");
        Process process =
                builder.directory(directory.toFile())
                        .redirectOutput(stdout)
                        .redirectError(stderr)
                        .start();
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).as("the script exited").isTrue();
        assertThat(process.exitValue()).as(Files.readString(stderr.toPath())).isZero();
        return Files.readString(stdout.toPath(), StandardCharsets.UTF_8);
    }
}
