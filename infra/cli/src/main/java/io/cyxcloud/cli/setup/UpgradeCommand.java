package io.cyxcloud.cli.setup;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.Documents;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.cluster.UpgradeApi;
import io.cyxcloud.admin.cluster.UpgradeApi.ClusterVersions;
import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.codec.Announcement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Shows and finalizes an upgrade. */
@Command(
        name = "upgrade",
        description = "Show the members' versions, or finalize an upgrade.",
        footer = {
            "First restart one machine at a time with the new release. You can roll back in the same way until you finalize.",
            "Examples:",
            "  cyxcloud upgrade",
            "  cyxcloud upgrade --finalize"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class UpgradeCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private AdminOptions options;

    @Option(
            names = "--finalize",
            description =
                    "Start the newest rules. This cannot be undone. If it is interrupted, run it again.")
    private boolean finalizes;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "How long --finalize waits (default: 3600).")
    private @Nullable Integer timeoutSeconds;

    @Option(names = "--json", description = "Print a JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (timeoutSeconds != null && !finalizes) {
            throw new ParameterException(spec.commandLine(), "--timeout needs --finalize");
        }
        try (AdminClient client = options.open("upgrade")) {
            ClusterVersions versions =
                    finalizes
                            ? AdminJobs.run(
                                    client,
                                    UpgradeApi.FINALIZE,
                                    new UpgradeApi.Finalization(timeoutSeconds),
                                    ClusterVersions.class,
                                    output ->
                                            output.lines()
                                                    .forEach(line -> Terminal.note(spec, line)))
                            : client.call(UpgradeApi.VERSIONS, new None());
            Terminal.print(spec, json ? Documents.toJson(versions).toString() : text(versions));
        }
        return 0;
    }

    private static String text(ClusterVersions versions) {
        List<String> lines = new ArrayList<>();
        lines.add("Rules version %d is in effect.".formatted(versions.rules().newest()));
        for (UpgradeApi.MemberVersion member : versions.members()) {
            Announcement software = member.software();
            if (software != null) {
                lines.add(
                        "  %s: release %s, supports %s"
                                .formatted(
                                        member.name(), software.release(), software.supported()));
            }
        }
        lines.addAll(versions.obstacles());
        if (versions.obstacles().isEmpty()) {
            lines.add(
                    versions.rules().oldest() == versions.target()
                            ? "Nothing is left to finalize."
                            : "To finish the upgrade, run 'cyxcloud upgrade --finalize'.");
        }
        return lines.stream().map(Terminal::escape).collect(Collectors.joining("\n"));
    }
}
