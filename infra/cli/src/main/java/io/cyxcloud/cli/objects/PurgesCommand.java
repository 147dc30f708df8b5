package io.cyxcloud.cli.objects;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.purge.CopyReport;
import io.cyxcloud.admin.purge.PurgeApi;
import io.cyxcloud.backup.purge.core.RemnantReport;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.runtime.json.EventJson;
import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Lists, awaits and hastens the purges whose data may still be on a disk. */
@Command(
        name = "purges",
        description = "List, hasten or wait for the purges that are not complete yet.",
        footer =
                "Lists the oldest 100 of each object partition. 'cyxcloud object purge' starts one.")
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class PurgesCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Mixin private AdminOptions admin;
    @Mixin private PurgeWait waiting;

    @Option(
            names = "--now",
            description =
                    "Complete all pending purges now, and remove every object that has left the history window. Writes two checkpoints and truncates the log, whatever log.retention is.")
    private boolean now;

    @Option(names = "--wait", description = "Return when the pending purges are complete.")
    private boolean waits;

    @Option(
            names = "--forget",
            paramLabel = "NAME",
            description =
                    "Stop waiting for a machine or metadata instance that will not return. Destroy its disks first: they may hold purged objects. The name lost-writes deletes the shards of lost writes that a purge is waiting for, so salvage them first.")
    private @Nullable String forgotten;

    @Option(names = "--json", description = "Print the list as a JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Terminal.requireAlone(spec, "--json", "--now", "--wait", "--forget");
        if (!waits && spec.commandLine().getParseResult().hasMatchedOption("--timeout")) {
            throw new ParameterException(spec.commandLine(), "--timeout needs --wait");
        }
        try (AdminClient client = admin.open("purges")) {
            if (forgotten != null) {
                var _ = client.call(PurgeApi.FORGET, new PurgeApi.Instance(forgotten));
                Terminal.print(
                        spec,
                        forgotten.equals(RemnantReport.LOST_WRITES)
                                ? "the running purge will delete the shards of lost writes"
                                : "purges no longer wait for "
                                        + forgotten
                                        + ", unless it is running or starts again");
            }
            if (now) {
                var _ = client.call(PurgeApi.COMPLETE, None.VALUE);
                Terminal.print(spec, "purge requested");
            }
            if (waits) {
                return follow(client);
            }
            return now || forgotten != null ? 0 : list(client);
        }
    }

    private int list(AdminClient client) throws IOException, InterruptedException {
        PurgeApi.PendingList pending = client.call(PurgeApi.LIST, None.VALUE);
        if (json) {
            Terminal.print(spec, EventJson.render(pending).toString());
            return 0;
        }
        for (PurgeApi.Pending one : pending.oldest()) {
            Terminal.print(
                    spec,
                    "%s  bucket %s  %s  by %s"
                            .formatted(
                                    Instant.ofEpochMilli(one.atMs()),
                                    one.bucket(),
                                    one.key(),
                                    one.requestedBy()));
        }
        String cause = pending.waitingFor();
        Terminal.print(
                spec,
                pending.count() + " pending" + (cause.isEmpty() ? "" : "; waiting for " + cause));
        return 0;
    }

    private int follow(AdminClient client) throws IOException, InterruptedException {
        int status = waiting.await(client, spec.commandLine().getErr());
        if (status == 0) {
            CopyReport report = client.call(PurgeApi.COPIES, None.VALUE);
            Terminal.print(
                    spec,
                    report.copies().isEmpty()
                            ? "complete"
                            : "complete, except for bytes that copies share");
            report.lines().forEach(line -> Terminal.print(spec, line));
        }
        return status;
    }
}
