package io.cyxcloud.server.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.pki.RootCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerEnvironmentTest {
    private static final String ACCESS = "CYXCLOUD_ROOT_ACCESS_KEY";
    private static final String SECRET = "CYXCLOUD_ROOT_SECRET_KEY";
    private static final String USER = "MINIO_ROOT_USER";
    private static final String PASSWORD = "MINIO_ROOT_PASSWORD";

    @Test
    void rootKeysComeFromVariablesOrFiles(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), "minioadmin\n");
        Map<String, String> environment = Map.of(ACCESS, "abc", SECRET + "_FILE", file.toString());
        assertThat(ServerEnvironment.rootCredentials(environment))
                .contains(new RootCredentials("abc", "minioadmin"));
        assertThat(ServerEnvironment.rootCredentials(Map.of(ACCESS, "", SECRET, ""))).isEmpty();
        assertThat(new ConfigLoader().environment(environment).load()).isNotNull();
    }

    @Test
    void incompleteOrMalformedKeysAreRejected() {
        Map.of(
                        "set both",
                        Map.of(ACCESS, "admin"),
                        "at least 8",
                        Map.of(ACCESS, "admin", SECRET, "short"),
                        "3 to 128",
                        Map.of(ACCESS, "a,b", SECRET, "long enough"),
                        "one line",
                        Map.of(USER, "admin", PASSWORD, "two\nlines"),
                        "LANG",
                        Map.of(USER, "admin", PASSWORD, "p\ufffdssword"),
                        "MINIO_ROOT_PASSWORD, or neither",
                        Map.of(USER, "admin"),
                        "exceeds",
                        Map.of(USER + "_FILE", "/dev/zero"),
                        "different root",
                        Map.of(
                                ACCESS,
                                "abc",
                                SECRET,
                                "password",
                                USER,
                                "abc",
                                PASSWORD,
                                "another one"),
                        "set either",
                        Map.of(ACCESS, "admin", ACCESS + "_FILE", "file"),
                        "cannot be read",
                        Map.of(ACCESS + "_FILE", "/no/such/file"))
                .forEach((message, environment) ->
                        assertThatThrownBy(() -> ServerEnvironment.rootCredentials(environment))
                                .isInstanceOf(OperatorException.class)
                                .hasMessageContaining(message));
    }

    @Test
    void serversWithDifferentS3PortsChooseDifferentBlocks() {
        assertThat(PortChoice.choose(9_000, _ -> true).first()).isEqualTo(17_000);
        assertThat(PortChoice.choose(9_002, _ -> true).first()).isEqualTo(17_128);
        assertThat(PortChoice.choose(9_000, port -> port != 17_030).first()).isEqualTo(17_064);
        assertThatThrownBy(() -> PortChoice.choose(9_000, _ -> false))
                .hasMessageContaining("machine.port");
    }

    @ParameterizedTest
    @CsvSource({"minio, minio123", "a/b c=d, pä ss=#wörd"})
    void miniosCredentialsAreAcceptedAndCanBeStored(
            String user, String password, @TempDir Path directory) throws IOException {
        RootCredentials root = new RootCredentials(user, password);
        Path file = Files.writeString(directory.resolve("secret"), password + "\n");
        for (Map<String, String> environment :
                List.of(
                        Map.of(USER, user, PASSWORD, password + " "),
                        Map.of("MINIO_ACCESS_KEY", user, "MINIO_SECRET_KEY_FILE", file.toString()),
                        Map.of(USER, user, PASSWORD, password, ACCESS, user, SECRET, password))) {
            assertThat(ServerEnvironment.rootCredentials(environment)).contains(root);
            assertThat(ServerEnvironment.ignoredVariables(environment)).isEmpty();
        }
        assertThat(RootCredentials.read(Files.writeString(file, root.text()))).isEqualTo(root);
    }

    @Test
    void oneWarningNamesTheVariablesWithoutEffect() {
        Map<String, String> environment =
                Map.of(
                        USER,
                        "minio",
                        "MINIO_ACCESS_KEY",
                        "superseded",
                        "MINIO_REGION_NAME",
                        "eu",
                        "MINIO_PORT",
                        "tcp://10.0.0.1:9000",
                        "MINIO_NOTIFY_WEBHOOK_ENABLE_A",
                        "on",
                        "MINIO_NOTIFY_WEBHOOK_QUEUE_DIR_A",
                        "/queue");
        assertThat(ServerEnvironment.ignoredVariables(environment))
                .contains(
                        "these variables have no effect: MINIO_ACCESS_KEY, MINIO_NOTIFY_WEBHOOK_QUEUE_DIR_A,"
                                + " MINIO_REGION_NAME (see CYXCLOUD_GATEWAY_REGION)");
    }

    @ParameterizedTest
    @CsvSource({
        "d{9...11}, d9 d10 d11",
        "d{09...10}, d09 d10",
        "d{1...02}, d01 d02",
        "sd{a...b}, sda sdb",
        "$r{0...1}/d{1...2} e, $r0/d1 $r0/d2 $r1/d1 $r1/d2 e"
    })
    void rangesExpand(String volumes, String expected) {
        assertThat(ServerEnvironment.directories(List.of(), Map.of("MINIO_VOLUMES", volumes)))
                .map(Path::toString)
                .containsExactly(expected.split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource({
        "d{1..4}, three dots",
        "d{1...4, three dots",
        "d1...4, three dots",
        "d{{1...2}...4}, three dots",
        "'', expected a directory",
        "d{4...1}, lower bound",
        "d{1...999999999999}, at most",
        "{1...9}/{1...9}, at most",
        "http://host{1...4}/data, --join",
        "host:/data, expected a local path",
        "other, MINIO_VOLUMES"
    })
    void badDirectoriesAreRejected(String argument, String message) {
        assertThatThrownBy(() ->
                        ServerEnvironment.directories(
                                List.of(argument), Map.of("MINIO_VOLUMES", "d")))
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                ":9000 | {gateway.host=0.0.0.0, gateway.port=9000}",
                "[::]:9000 | {gateway.host=0.0.0.0, gateway.port=9000}",
                "localhost:80 | {gateway.port=80, machine.address=127.0.0.1}",
                "10.0.0.1 | {machine.address=10.0.0.1}",
                "::1 | {machine.address=0:0:0:0:0:0:0:1}"
            })
    void addressesBecomeSettings(String address, String expected) {
        assertThat(new TreeMap<>(ListenAddress.S3.settings(address, "--address")))
                .hasToString(expected);
    }
}
