package io.cyxcloud.cli.transfer;

import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.cli.options.TransferOptions;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.json.EventJson;
import io.cyxcloud.tools.transfer.TransferLocation;
import io.cyxcloud.tools.transfer.TransferProgress.Outcome;
import io.cyxcloud.tools.transfer.Transfers;
import io.cyxcloud.tools.transfer.core.MirrorPlan;
import io.cyxcloud.tools.transfer.core.TransferItem;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Synchronizes a directory or bucket prefix with another. */
@Command(
        name = "mirror",
        description = "Synchronize a directory or bucket prefix with another.",
        footer = {
            "Copies each file or object that is missing from TO, differs in size, or is older than"
                    + " in FROM. A file in TO is also replaced if it is newer.",
            "Examples:",
            "  cyxcloud mirror holidays s3://photos/holidays",
            "  cyxcloud mirror --delete s3://photos /backup/photos",
            "  cyxcloud mirror --source-profile old s3://photos s3://photos",
            "Exit code: 0 if every copy and deletion succeeded, 1 otherwise. Attributes such as"
                    + " tags are copied but not compared; use cp to copy an object again."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class MirrorCommand implements Callable<Integer> {
    @Parameters(
            index = "0",
            paramLabel = "FROM",
            description = "Source: a directory or s3://BUCKET/PREFIX.")
    private String from;

    @Parameters(
            index = "1",
            paramLabel = "TO",
            description = "Destination: a directory or s3://BUCKET/PREFIX.")
    private String to;

    @Option(names = "--delete", description = "Delete files or objects in TO that are not in FROM.")
    private boolean delete;

    @Option(names = "--dry-run", description = "Show the planned changes without applying them.")
    private boolean dryRun;

    @Option(
            names = "--json",
            description = "Print the result as JSON. With --dry-run, print one line per change.")
    private boolean json;

    @Mixin private TransferOptions options = new TransferOptions();

    @Spec private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        TransferLocation source = TransferLocation.parse(from);
        TransferLocation target = TransferLocation.parse(to);
        return options.run(source, target, transfers -> mirror(transfers, source, target));
    }

    private int mirror(Transfers transfers, TransferLocation source, TransferLocation target)
            throws IOException {
        MirrorPlan plan = transfers.compare(source, target);
        List<TransferItem> surplus = delete ? plan.surplus() : List.of();
        if (!surplus.isEmpty() && plan.copies().isEmpty() && plan.sameCount() == 0) {
            throw new OperatorException(
                    "%s is empty; refusing to delete everything in %s".formatted(source, target));
        }
        if (dryRun) {
            show(
                    Stream.concat(
                                    plan.copies().stream()
                                            .map(item -> new Change("copy", item.label())),
                                    surplus.stream()
                                            .map(item -> new Change("delete", item.label())))
                            .toList());
            return 0;
        }
        if (target instanceof TransferLocation.Local && !plan.copies().isEmpty()) {
            awaitNextSecond();
        }
        Outcome copies = Terminal.copy(spec, transfers, source, target, plan);
        if (copies.failed() > 0) { // Skip deletions if any copy failed.
            Terminal.printResult(spec, json, new Done(copies, plan.sameCount(), 0));
            return 1;
        }
        transfers.delete(target, surplus);
        Terminal.printResult(spec, json, new Done(copies, plan.sameCount(), surplus.size()));
        return 0;
    }

    /**
     * A file gets its object's listed time, in whole seconds. Once that second is over, any later
     * overwrite has a later time, and the next run finds it.
     */
    private static void awaitNextSecond() throws InterruptedIOException {
        try {
            Thread.sleep(Duration.ofSeconds(1));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted before the first download");
        }
    }

    private record Done(Outcome copies, long same, long deleted) {
        @Override
        public String toString() {
            return "%s%n%,d unchanged, %,d deleted".formatted(copies, same, deleted);
        }
    }

    /** A planned change to a file or object. */
    private record Change(String action, String name) {}

    private void show(List<Change> changes) {
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.print(EventJson.lines(changes));
        } else {
            changes.forEach(change -> out.println(change.action() + " " + change.name()));
        }
        out.flush();
    }
}
