package io.cyxcloud.cli.log;

import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.tools.archive.ArchiveLocation;
import io.cyxcloud.tools.restore.RestorePlan;
import io.cyxcloud.tools.restore.RestorePlanner;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Checks that an export can be imported. */
@Command(
        name = "verify",
        description = "Verify the files that an import of an export would read.",
        footer = "Exit code: 0 if they are intact, 1 otherwise.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class VerifyExportCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Option(
            names = "--from",
            required = true,
            paramLabel = "LOCATION",
            description = "Location that 'log export' wrote to.")
    private String location;

    @Option(
            names = "--log",
            paramLabel = "ID",
            description = "The log to verify, if the command reports several.")
    private @Nullable String log;

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        RestorePlan plan =
                RestorePlanner.choose(
                        ArchiveLocation.open(location), RestoreOptions.parse(log), _ -> {});
        List<String> damage = new ArrayList<>(plan.warnings());
        Optional.ofNullable(plan.loss()).ifPresent(damage::add);
        if (!damage.isEmpty()) {
            throw new OperatorException(
                    "%s. The intact files restore the log up to %s"
                            .formatted(
                                    String.join("; ", damage),
                                    Instant.ofEpochMilli(plan.recoveryPointMs())));
        }
        LogReport.print(spec, LogReport.verified(plan, json));
        return 0;
    }
}
