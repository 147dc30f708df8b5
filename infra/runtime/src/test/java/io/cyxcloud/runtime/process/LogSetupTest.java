package io.cyxcloud.runtime.process;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

class LogSetupTest {
    private static final String JSON = "/io/cyxcloud/runtime/logback-file-json.xml";

    @Test
    void jsonLogLineIncludesRequestId(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("log");
        LoggerContext logs = configure(file);
        try (var _ = MDC.putCloseable("request", "1F2E")) {
            logs.getLogger("io.cyxcloud").info("{} is slow", "n1");
        }
        logs.stop();
        JsonNode line = Json.MAPPER.readTree(Files.readString(file));
        assertThat(line.required("formattedMessage").asText()).isEqualTo("n1 is slow");
        assertThat(line.required("mdc").required("request").asText()).isEqualTo("1F2E");
    }

    @Test
    void onlyKafkasExpectedErrorsAreDropped(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("log");
        LoggerContext logs = configure(file);
        Logger changes = logs.getLogger("state.change.logger");
        Logger controller = logs.getLogger("kafka.server.ControllerApis");

        changes.error(
                "{}{}",
                "[Broker id=1] ",
                "Expected partition a-0 with topic id b to exist, but it was missing. Creating...");
        changes.error("offline log directory");
        controller.error("election", new CompletionException(new NotControllerException("")));
        logs.getLogger("kafka.server.ReplicaManager")
                .error("append", new NotEnoughReplicasException(""));
        controller.error("fault", new IllegalStateException());
        logs.stop();

        assertThat(Files.readAllLines(file))
                .satisfiesExactly(
                        line -> assertThat(line).contains("offline log directory"),
                        line -> assertThat(line).contains("fault"));
    }

    @Test
    void aBurstDoesNotOutgrowTheFileLimit(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("log");
        LoggerContext logs = configure(file);
        String line = "x".repeat(1 << 20);
        for (int i = 0; i < 12; i++) {
            logs.getLogger("io.cyxcloud").error(line);
        }
        logs.stop();
        assertThat(Files.readAllLines(directory.resolve("log.1"))).hasSize(10);
        assertThat(Files.readAllLines(file)).hasSize(2);
    }

    private static LoggerContext configure(Path file) throws Exception {
        LoggerContext logs = new LoggerContext();
        logs.setMDCAdapter(((LoggerContext) LoggerFactory.getILoggerFactory()).getMDCAdapter());
        logs.putProperty("cyxcloud.log", file.toString());
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(logs);
        configurator.doConfigure(requireNonNull(LogSetup.class.getResource(JSON)));
        return logs;
    }
}
