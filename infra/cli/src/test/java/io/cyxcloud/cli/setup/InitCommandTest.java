package io.cyxcloud.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.runtime.pki.RootCredentials;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class InitCommandTest {
    @TempDir private Path directory;
    private final StringWriter printed = new StringWriter();

    private int run(String... processes) {
        CommandLine line = CyxCloud.commandLine();
        line.setOut(new PrintWriter(printed, true));
        line.setErr(new PrintWriter(printed, true));
        String[] arguments = new String[3 + processes.length];
        arguments[0] = "init";
        arguments[1] = "--dir";
        arguments[2] = directory.resolve("secrets").toString();
        System.arraycopy(processes, 0, arguments, 3, processes.length);
        return line.execute(arguments);
    }

    private Map<String, String> files() throws IOException {
        Map<String, String> files = new TreeMap<>();
        Path secrets = directory.resolve("secrets");
        try (var paths = Files.walk(secrets)) {
            for (Path path : paths.filter(Files::isRegularFile).toList()) {
                files.put(secrets.relativize(path).toString(), Files.readString(path));
            }
        }
        return files;
    }

    @Test
    void generatesSecretsAndKeepsThemOnRerun() throws IOException {
        assertThat(run("disk:node-1", "gateway:gateway-1")).as(printed.toString()).isZero();
        assertThat(printed.toString()).containsPattern("to metadata instances: .*master.key");
        var first = files();
        assertThat(first.keySet())
                .contains(
                        "credentials",
                        "keys/master.key",
                        "pki/ca.crt",
                        "pki/ca.key",
                        "pki/disk-node-1.crt",
                        "pki/disk-node-1.key",
                        "pki/gateway-gateway-1.key");
        RootCredentials.read(directory.resolve("secrets/credentials"));
        FileKeyProvider.open(directory.resolve("secrets/keys/master.key"));

        assertThat(run("disk:node-1", "disk:node-2")).as(printed.toString()).isZero();
        assertThat(files()).containsKey("pki/disk-node-2.crt");
        assertThat(files().get("pki/disk-node-1.key")).isEqualTo(first.get("pki/disk-node-1.key"));
        assertThat(files().get("keys/master.key")).isEqualTo(first.get("keys/master.key"));
        assertThat(files().get("credentials")).isEqualTo(first.get("credentials"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "credentials",
                "keys/master.key",
                "pki/ca.key",
                "pki/ca.crt",
                "pki/disk-a.key",
                "pki/disk-a.crt"
            })
    void anEmptyOrForeignFileIsReportedAndKept(String name) throws IOException {
        assertThat(run("disk:a")).isZero();
        Files.move(directory.resolve("secrets"), directory.resolve("other"));
        assertThat(run("disk:a")).isZero();
        String foreign = Files.readString(directory.resolve("other/" + name));
        for (String content : name.startsWith("pki") ? List.of("", foreign) : List.of("")) {
            Files.writeString(directory.resolve("secrets/" + name), content);
            assertRefused(name);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "credentials",
                "keys/master.key",
                "pki/ca.key",
                "pki/ca.crt",
                "pki/disk-a.crt"
            })
    void aMissingFileThatIsInUseIsNotReplaced(String name) throws IOException {
        assertThat(run("disk:a")).isZero();
        Files.delete(directory.resolve("secrets/" + name));
        assertRefused(name);
    }

    private void assertRefused(String name) throws IOException {
        var before = files();
        printed.getBuffer().setLength(0);
        assertThat(run("disk:a")).isOne();
        assertThat(printed.toString()).contains(name).doesNotContain("stack trace");
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void theAuthorityIsRotatedPhaseByPhase() throws IOException {
        assertThat(run("disk:node-1")).isZero();
        var before = files();
        CommandLine line = CyxCloud.commandLine().setErr(new PrintWriter(printed, true));
        String pki = "--dir=" + directory.resolve("secrets/pki");
        assertThat(line.execute("pki", "rotate", pki)).isNotZero();
        assertThat(printed.toString()).contains("run each with --phase");
        for (String phase : List.of("trust", "reissue", "retire")) {
            assertThat(line.execute("pki", "rotate", pki, "--phase", phase)).isZero();
        }
        for (String file : List.of("pki/ca.crt", "pki/ca.key", "pki/disk-node-1.crt")) {
            assertThat(files().get(file)).doesNotContain(before.get(file));
        }
    }

    @Test
    void printsFilePathsAsJson() {
        assertThat(run("--json", "disk:node-1", "gateway:gateway-1")).isZero();
        assertThat(printed.toString().lines())
                .hasSize(2)
                .first()
                .asString()
                .startsWith("{\"role\":\"disk\",\"name\":\"node-1\",\"certificate\":\"");
    }

    @Test
    void rejectsInvalidProcessIdentity() {
        assertThat(run("janitor:node-1")).isEqualTo(2);
        assertThat(printed.toString()).contains("'janitor' is not a role");
        assertThat(run("node-1")).isEqualTo(2);
        assertThat(printed.toString()).contains("expected ROLE:NAME");
    }
}
