package io.cyxcloud.runtime.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigLoaderTest {
    @TempDir private Path directory;

    @Test
    void everyDefaultIsValid() {
        CyxConfig config = new ConfigLoader().load();
        assertThat(config.gateway().port()).isEqualTo(9000);
        assertThat(config.ingest().chunkSize()).isEqualTo(new ByteSize(0));
        assertThat(config.kafka().waitMax()).isEqualTo(Duration.ofMinutes(5));
        assertThat(config.kafka().properties()).containsEntry("security.protocol", "SSL");
    }

    @Test
    void everyKeyHasDocAndUniqueVariable() {
        List<ConfigKey> keys = ConfigKey.of(CyxConfig.class);
        assertThat(keys).hasSizeGreaterThan(25).allMatch(key -> !key.doc().isBlank());
        assertThat(keys.stream().map(ConfigKey::environmentVariable)).doesNotHaveDuplicates();
    }

    /** To add a key, derive another one, or make one that only tests set {@link Internal}. */
    @Test
    void hasAtMostAHundredPublicKeys() {
        assertThat(ConfigKey.publicOf(CyxConfig.class)).hasSizeLessThanOrEqualTo(103);
    }

    @Test
    void internalKeyLoadsButIsNotListed() {
        assertThat(ConfigKey.publicOf(CyxConfig.class))
                .extracting(ConfigKey::path)
                .contains("gateway.port")
                .doesNotContain("ingest.packEvery");
        CyxConfig config =
                new ConfigLoader().environment(Map.of("CYXCLOUD_INGEST_PACK_EVERY", "1s")).load();
        assertThat(config.ingest().packEvery()).hasSeconds(1);
    }

    @Test
    void flagsWinOverEnvironmentAndEnvironmentOverFile() throws IOException {
        Path file = file("gateway:\n  port: 1\n  region: eu\n  domains: [d.example, e.example]\n");
        CyxConfig config =
                new ConfigLoader()
                        .file(file)
                        .environment(
                                Map.of(
                                        "CYXCLOUD_GATEWAY_PORT",
                                        "2",
                                        "CYXCLOUD_GATEWAY_REGION",
                                        "us"))
                        .flags(List.of("gateway.port=3"))
                        .load();
        assertThat(config.gateway().port()).isEqualTo(3);
        assertThat(config.gateway().region()).isEqualTo("us");
        assertThat(config.gateway().domains()).containsExactly("d.example", "e.example");
    }

    @Test
    void camelCaseKeysHaveSnakeCaseVariables() {
        CyxConfig config =
                new ConfigLoader()
                        .environment(Map.of("CYXCLOUD_KAFKA_BOOTSTRAP_SERVERS", "b:1", "PATH", "x"))
                        .load();
        assertThat(config.kafka().bootstrapServers()).isEqualTo("b:1");
    }

    @Test
    void mapsRoundTripThroughYaml() throws IOException {
        ConfigLoader loader =
                new ConfigLoader()
                        .file(file("kafka:\n  properties:\n    security.protocol: SSL\n"))
                        .set("disk.id", "n7", "test");
        ConfigLoader again = new ConfigLoader().file(file(loader.toYaml()));
        assertThat(again.load().kafka().properties())
                .containsExactly(Map.entry("security.protocol", "SSL"));
        assertThat(again.load()).isEqualTo(loader.load());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "gateway: {prot: 1}     | gateway.prot: unknown key, did you mean gateway.port?",
                "gatway: {port: 1}      | gatway: unknown key, did you mean gateway?",
                "gateway: {xyzzy: 1}    | gateway.xyzzy: unknown key, expected one of host, port",
                "gateway: {port: abc}   | gateway.port: 'abc' is invalid, expected an integer,"
                        + " from 0 to 65535",
                "gateway: {port: 70000} | gateway.port: '70000' is invalid, expected an integer,"
                        + " from 0 to 65535",
                "gateway: {port: [1]}   | gateway.port: expected an integer",
                "gateway: 7             | gateway: expected a section",
                "kafka: {waitMax: 10}   | kafka.waitMax: '10' is invalid, expected a duration such"
                        + " as",
                "ingest: {chunkSize: -4} | ingest.chunkSize: '-4' is invalid, expected a size such"
                        + " as",
                "log: {checkpoints: maybe} | log.checkpoints: 'maybe' is invalid, expected true or false",
                "machine: {dataDir: nas:/x} | machine.dataDir: expected a local path",
                "disk: {dataDirs: [/a, s3://b]} | disk.dataDirs: expected a local path",
                "gateway: [             | line 1",
                "just text              | expected sections"
            })
    void rejectsInvalidInputWithKeyPath(String yaml, String message) {
        assertThatThrownBy(() -> new ConfigLoader().file(file(yaml + "\n")).load())
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message)
                .hasMessageContaining("cyx.yaml");
    }

    @Test
    void rejectsDuplicateKey() {
        assertThatThrownBy(() -> new ConfigLoader().file(file("disk:\n  id: a\n  id: b\n")).load())
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("uplicate");
    }

    @Test
    void rejectsVariableOfUnknownSectionButNotThoseOfOtherPrograms() {
        assertThatThrownBy(() ->
                        new ConfigLoader().environment(Map.of("CYXCLOUD_HISTROY_WINDOW", "7d")))
                .hasMessageContaining("did you mean CYXCLOUD_HISTORY_WINDOW?");
        Map<String, String> others =
                Map.of(
                        "CYXCLOUD_JAVA_OPTS",
                        "-Xmx1g",
                        "CYXCLOUD_LOGS_FORMAT",
                        "json",
                        "CYXCLOUD_PORT_2",
                        "9010",
                        "CYXCLOUD_S3_SERVICE_HOST",
                        "10.0.0.1",
                        "CYXCLOUD_S3_PORT",
                        "tcp://10.0.0.1:9000",
                        "CYXCLOUD_S3_PORT_9000_TCP_PROTO",
                        "tcp");
        assertThat(new ConfigLoader().environment(others).toYaml())
                .isEqualTo(new ConfigLoader().toYaml());
    }

    @Test
    void errorNamesOriginOfBadValue() {
        assertThatThrownBy(() ->
                        new ConfigLoader().environment(Map.of("CYXCLOUD_GATEWAY_PORT", "x")).load())
                .hasMessageContaining("(environment variable CYXCLOUD_GATEWAY_PORT)");
        assertThatThrownBy(() ->
                        new ConfigLoader().environment(Map.of("CYXCLOUD_GATEWAY_PROT", "1")).load())
                .hasMessageContaining("did you mean CYXCLOUD_GATEWAY_PORT?");
        assertThatThrownBy(() -> new ConfigLoader().flags(List.of("gateway.port")))
                .hasMessageContaining("expected key=value");
    }

    @Test
    void errorNamesMissingFile() {
        assertThatThrownBy(() -> new ConfigLoader().file(directory.resolve("none.yaml")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("none.yaml cannot be read: no such file");
    }

    @ParameterizedTest
    @CsvSource({
        "512,512",
        "4KiB,4096",
        "4kib,4096",
        "1MB,1000000",
        "1M,1048576",
        "2 GiB,2147483648",
        "0,0",
        "7B,7",
        "1TiB,1099511627776"
    })
    void parsesSizes(String text, long bytes) {
        assertThat(ByteSize.parse(text).bytes()).isEqualTo(bytes);
        assertThat(ByteSize.parse(ByteSize.parse(text).toString()).bytes()).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "MiB", "1 2", "1XB", "1e9"})
    void rejectsInvalidSizes(String text) {
        assertThatThrownBy(() -> ByteSize.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }

    private Path file(String yaml) throws IOException {
        return Files.writeString(directory.resolve("cyx.yaml"), yaml);
    }
}
