package io.cyxcloud.cli.objects;

import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.server.admin.api.AdminClient;
import io.cyxcloud.server.admin.api.None;
import io.cyxcloud.server.admin.erasure.CopyReport;
import io.cyxcloud.server.admin.erasure.ErasureApi;
import io.cyxcloud.server.json.EventJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Lists, awaits and hastens the erasures whose data may still be on a disk. */
@Command(
        name = "erasures",
        description = "List, wait for or force the erasures that are not complete yet.")
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class ErasuresCommand {
    @Spec private CommandSpec spec;

    @Command(
            name = "list",
            description = "List the pending erasures, and show their progress.",
            footer = "Lists the oldest 100 of each object partition.")
    int list(
            @Mixin AdminOptions admin,
            @Option(names = "--json", description = "Print the result as a JSON object.")
                    boolean json)
            throws IOException, InterruptedException {
        ErasureApi.Erasures pending = admin.call(ErasureApi.LIST, None.VALUE);
        if (json) {
            print(EventJson.render(pending).toString());
            return 0;
        }
        for (ErasureApi.Erasure one : pending.oldest()) {
            print(
                    "%s  bucket %s  %s  by %s"
                            .formatted(
                                    Instant.ofEpochMilli(one.atMs()),
                                    one.bucket(),
                                    one.key(),
                                    one.requestedBy()));
        }
        String cause = pending.waitingFor();
        print(pending.count() + " pending" + (cause.isEmpty() ? "" : "; waiting for " + cause));
        return 0;
    }

    @Command(
            name = "wait",
            description = "Wait until the erasures that are pending now are complete.")
    int await(@Mixin AdminOptions admin, @Mixin ErasureWait waiting)
            throws IOException, InterruptedException {
        try (AdminClient client = admin.open("erasures")) {
            return follow(client, waiting);
        }
    }

    @Command(
            name = "purge",
            description = "Complete all pending erasures now.",
            footer = {
                "A purge also removes every deleted or overwritten object that has left the history window. It writes two checkpoints and truncates the log, whatever log.retention is."
            })
    int purge(
            @Mixin AdminOptions admin,
            @Option(names = "--wait", description = "Return when the purge is complete.")
                    boolean waits,
            @Mixin ErasureWait waiting)
            throws IOException, InterruptedException {
        try (AdminClient client = admin.open("erasures")) {
            var _ = client.call(ErasureApi.PURGE, None.VALUE);
            print("purge requested");
            return waits ? follow(client, waiting) : 0;
        }
    }

    @Command(
            name = "forget",
            description = "Stop waiting for a metadata instance that will not return.",
            footer = "Destroy its data directory first: it may hold erased objects.")
    int forget(
            @Mixin AdminOptions admin,
            @Parameters(
                            paramLabel = "INSTANCE",
                            description =
                                    "Its name or its machine's, as shown by 'erasures list' or 'status'.")
                    String name)
            throws IOException, InterruptedException {
        var _ = admin.call(ErasureApi.FORGET, new ErasureApi.Instance(name));
        print("erasures no longer wait for " + name + ", unless it is running or starts again");
        return 0;
    }

    private int follow(AdminClient client, ErasureWait waiting)
            throws IOException, InterruptedException {
        int status = waiting.await(client, spec.commandLine().getErr());
        if (status == 0) {
            CopyReport report = client.call(ErasureApi.COPIES, None.VALUE);
            print(
                    report.copies().isEmpty()
                            ? "complete"
                            : "complete, except for bytes that copies share");
            report.lines().forEach(this::print);
        }
        return status;
    }

    private void print(String line) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(line);
        out.flush();
    }
}
