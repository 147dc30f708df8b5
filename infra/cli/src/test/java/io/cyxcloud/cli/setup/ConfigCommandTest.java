package io.cyxcloud.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.cyxcloud.backup.growth.core.GrowthPlan;
import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.runtime.config.ConfigException;
import io.cyxcloud.runtime.config.ConfigKey;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.server.machine.Machine;
import io.cyxcloud.server.machine.MachineOptions;
import io.cyxcloud.server.machine.ServerSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigCommandTest {
    @TempDir private Path directory;
    private final StringWriter output = new StringWriter();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    cluster.regions        | {eu: 'dc1+'}
                    console.gateway        | host/path
                    console.gateway        | http://host:70000
                    console.oidcIssuer     | http://example.com, oidcPolicies: {a: b}
                    console.publicEndpoint | 70000
                    console.publicEndpoint | ftp://example.com
                    disk.scrubPeriod       | 0s
                    gateway.console        | 70000
                    gateway.console        | http://host:70000
                    gateway.console        | nowhere
                    gateway.host           | not a host
                    gateway.ownership      | nope
                    gateway.port           | 0
                    gateway.proxyHeaders   | zz
                    gateway.region         | Not A Region
                    gateway.storageClasses | {FOO: BAR}
                    gateway.tlsCertificate | server.crt
                    gateway.tlsKey         | server.key, tlsCertificate: self-signed
                    gateway.tokenIssuers   | {'http://example.com': a}
                    gateway.tokenIssuers   | {'https://example.com:70000': a}
                    gateway.trustedProxies | [banana]
                    history.window         | 36501d
                    history.window         | 999999999999d
                    ingest.bytesInFlightMax | 9TiB
                    ingest.bytesInFlightMax | 1MiB
                    ingest.chunkSize       | 1000
                    ingest.inlineSizeMax   | 1GiB
                    ingest.lease           | 30d
                    kafka.partitions       | 1000
                    log.backupEvery        | 0s
                    log.retentionSize      | 0
                    metadata.cache         | 1MiB
                    metadata.sessionTimeout | 1s
                    notifications.targets  | {a: nowhere}
                    projection.jdbcUrl     | jdbc:mysql://db/cyx
                    repair.rebalanceLinkBytesPerHour | 0
                    schema.registry.url    | http://127.0.0.1:99999
                    traces.endpoint        | http://host:70000/v1/traces
                    traces.endpoint        | nowhere
                    """)
    void theCheckAndTheServerRefuseTheSameSettings(String key, String value) throws IOException {
        String file = write(key, value);
        assertThat(run("config", "--check", file)).as("%s", output).isEqualTo(1);
        String error = output.toString();
        assertThat(error).contains(key).doesNotContain("Exception");

        Path disk = directory.resolve("disk");
        var options =
                new MachineOptions(
                        new ConfigLoader().file(Path.of(file)),
                        List.of(disk),
                        List.of(),
                        "",
                        "",
                        false,
                        Map.of());
        assertThatThrownBy(() -> Machine.open(options, _ -> {}, _ -> {}).close())
                .satisfies(refusal -> assertThat(error).contains(refusal.getMessage()));
        assertThat(disk).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    broker  | broker.clusterId       | short
                    broker  | broker.voters          | ['host:9093']
                    broker  | broker.voters          | ['2@host:9093']
                    disk    | disk.id                | m1-d1
                    disk    | disk.id                | Disk_1
                    disk    | disk.relays            | [host]
                    gateway | metadata.query         | host
                    repair  | kafka.bootstrapServers | host
                    """)
    void checksTheSettingsOfASeparateRole(String role, String key, String value)
            throws IOException {
        assertThat(run("config", "--check", write(key, value), "--role", role)).isEqualTo(1);
        assertThat(output.toString()).contains(key);
    }

    @Test
    void onlyAServerNeedsAnIpAddressAndCanSignItsCertificate() throws IOException {
        String named = write("machine.address", "store.example.com");
        assertThat(run("config", "--check", named)).isEqualTo(1);
        assertThat(run("config", "--check", named, "--role", "gateway")).isZero();

        String selfSigned = write("gateway.tlsCertificate", "self-signed");
        assertThat(run("config", "--check", selfSigned)).isZero();
        assertThat(run("config", "--check", selfSigned, "--role", "gateway")).isEqualTo(1);
    }

    @Test
    void everyBoundIsAcceptedByTheRolesThatReadIt() {
        Pattern bound = Pattern.compile(" (?:at least|from|to) (\\d\\w*)");
        // Only a separate gateway may choose its port.
        Set<String> refused = Set.of("gateway.port=0");
        for (ConfigKey key : ConfigKey.of(CyxConfig.class)) {
            for (MatchResult value : bound.matcher(key.expected()).results().toList()) {
                var settings = new ConfigLoader().set(key.path(), value.group(1), "test");
                String setting = key.path() + "=" + value.group(1);
                assertThat(catchThrowable(() -> ServerSettings.check(settings)) != null)
                        .as(setting)
                        .isEqualTo(refused.contains(setting));
            }
        }
        assertThat(ConfigKey.of(CyxConfig.class))
                .filteredOn(key -> key.path().equals("kafka.partitions"))
                .singleElement()
                .matches(key -> key.expected().endsWith(" " + GrowthPlan.PARTITIONS_MAX));
    }

    @Test
    void noValueOfAnyKeyCausesAnInternalError() {
        for (ConfigKey key : ConfigKey.of(CyxConfig.class)) {
            for (String value : List.of("", "0", "1", "0s", "36500d", "9TiB", "a b", "a=b")) {
                if (!key.path().equals("kafka.topicPrefix")) { // It would apply to this process.
                    ConfigLoader settings = new ConfigLoader().set(key.path(), value, "test");
                    Throwable error = catchThrowable(() -> ServerSettings.check(settings));
                    if (error != null) {
                        assertThat(error)
                                .as("%s: %s", key.path(), value)
                                .isInstanceOfAny(OperatorException.class, ConfigException.class);
                    }
                }
            }
        }
    }

    private String write(String key, String value) throws IOException {
        int depth = key.split("\\.", -1).length - 1;
        String yaml = key.replace(".", ": {") + ": " + value + "}".repeat(depth);
        return Files.writeString(directory.resolve("cyxcloud.yaml"), yaml).toString();
    }

    private int run(String... arguments) {
        output.getBuffer().setLength(0);
        PrintWriter writer = new PrintWriter(output, true);
        return CyxCloud.commandLine().setOut(writer).setErr(writer).execute(arguments);
    }
}
