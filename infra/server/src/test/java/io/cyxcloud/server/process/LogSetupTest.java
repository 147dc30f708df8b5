package io.cyxcloud.server.process;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

class LogSetupTest {
    private static final String JSON = "/io/cyxcloud/server/logback-file-json.xml";

    @Test
    void jsonLogLineIncludesRequestId(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("log");
        LoggerContext logs = new LoggerContext();
        logs.setMDCAdapter(((LoggerContext) LoggerFactory.getILoggerFactory()).getMDCAdapter());
        logs.putProperty("cyxcloud.log", file.toString());
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(logs);
        configurator.doConfigure(requireNonNull(LogSetup.class.getResource(JSON)));
        try (var _ = MDC.putCloseable("request", "1F2E")) {
            logs.getLogger("io.cyxcloud").info("{} is slow", "n1");
        }
        logs.stop();
        JsonNode line = Json.MAPPER.readTree(Files.readString(file));
        assertThat(line.required("formattedMessage").asText()).isEqualTo("n1 is slow");
        assertThat(line.required("mdc").required("request").asText()).isEqualTo("1F2E");
    }
}
