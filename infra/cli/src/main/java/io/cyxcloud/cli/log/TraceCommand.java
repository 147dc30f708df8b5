package io.cyxcloud.cli.log;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.admin.HttpAdminClient;
import io.cyxcloud.admin.events.EventApi;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.runtime.config.ConfigValue;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Follows the requests to all gateways, through a console. */
@Command(name = "trace", description = "Follow S3 requests live, and see why one was denied.")
public final class TraceCommand implements Callable<Integer> {
    @Option(names = "--bucket", paramLabel = "NAME", description = "Only this bucket.")
    private @Nullable String bucket;

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Only keys with this prefix.")
    private @Nullable String prefix;

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "Only this user or access key, or anonymous.")
    private @Nullable String user;

    @Option(
            names = "--operation",
            paramLabel = "NAME",
            split = ",",
            description = "Only these operations, such as put_object or PutObject.")
    private List<String> operations = new ArrayList<>();

    @Option(
            names = "--status",
            paramLabel = "CODE",
            split = ",",
            description = "Only these HTTP statuses, such as 403 or 5xx.")
    private List<String> statuses = new ArrayList<>();

    @Option(names = "--errors", description = "Only failed, denied and incomplete requests.")
    private boolean errors;

    @Option(
            names = "--min-duration",
            paramLabel = "DURATION",
            description = "Only requests that took at least this long, such as 500ms.")
    private String durationMin = "0ms";

    @Option(names = "--json", description = "Print JSON lines.")
    private boolean json;

    @Mixin private AdminOptions admin = new AdminOptions();

    @SuppressWarnings("NullAway.Init")
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        var query =
                new EventApi.TraceQuery(
                        bucket, prefix, user, operations, statuses, errors, durationMsMin());
        try (var client = (HttpAdminClient) admin.openConsole()) {
            client.follow(EventApi.TRACE, query, this::begin, this::print);
        }
        return 0;
    }

    private long durationMsMin() {
        try {
            return ConfigValue.duration(durationMin).toMillis();
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new OperatorException(
                    "--min-duration " + durationMin + ": expected a duration such as 500ms or 2s",
                    e);
        }
    }

    private void begin() {
        Terminal.note(spec, "Following requests. Stop with Ctrl-C.");
        if (!json) {
            Terminal.print(spec, EventText.REQUEST_HEADER);
        }
    }

    /** Returns false once stdout is closed. */
    private boolean print(String line) {
        JsonNode message = EventText.parse(line);
        if (json) {
            Terminal.print(spec, Terminal.escapeControls(line));
        } else if (message.has("dropped")) {
            Terminal.note(
                    spec,
                    "Requests not shown: %d (%s)"
                            .formatted(
                                    message.path("dropped").asLong(),
                                    Terminal.escape(message.path("reason").asText())));
        } else {
            Terminal.print(spec, EventText.request(message));
        }
        return !spec.commandLine().getOut().checkError() && !System.out.checkError();
    }
}
