package io.cyxcloud.cli.transfer;

import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.cli.options.TransferOptions;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.json.EventJson;
import io.cyxcloud.tools.transfer.Mirror;
import io.cyxcloud.tools.transfer.TransferLocation;
import io.cyxcloud.tools.transfer.TransferProgress;
import io.cyxcloud.tools.transfer.TransferProgress.Outcome;
import io.cyxcloud.tools.transfer.Transfers;
import io.cyxcloud.tools.transfer.core.MirrorPlan;
import io.cyxcloud.tools.transfer.core.TransferItem;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.concurrent.Callable;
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
            "Copies each file or object that is missing from TO or has other content there. Content"
                    + " that is unchanged since the last run is not read again; the record of that"
                    + " is in ~/.cache/cyxcloud/mirror.",
            "Examples:",
            "  cyxcloud mirror holidays s3://photos/holidays",
            "  cyxcloud mirror --delete s3://photos /backup/photos",
            "  cyxcloud mirror --source-profile old s3://photos s3://photos",
            "Exit code: 0 if every copy and deletion succeeded, 1 otherwise."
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

    @Option(
            names = "--verify",
            description =
                    "Ignore the record of the last run, and read every file. Between buckets, also"
                            + " copy objects whose tags, metadata or annotations have changed.")
    private boolean verify;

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
        Mirror mirror =
                new Mirror(transfers, source, target, cacheDirectory(), Instant.now(), verify);
        MirrorPlan plan = delete ? mirror.plan() : mirror.plan().withoutSurplus();
        Collection<TransferItem> surplus = plan.surplus();
        if (!surplus.isEmpty() && plan.copies().isEmpty() && plan.sameCount() == 0) {
            throw new OperatorException(
                    "%s is empty; refusing to delete everything in %s".formatted(source, target));
        }
        if (dryRun) {
            save(mirror);
            show("copy", plan.copies());
            show("delete", surplus);
            return 0;
        }
        boolean isComplete;
        Outcome copies;
        try (TransferProgress progress =
                Terminal.progress(spec, plan.copies().size(), plan.copyBytes())) {
            isComplete = mirror.apply(plan, progress);
            copies = progress.outcome();
        } finally {
            save(mirror);
        }
        int deleted = isComplete ? surplus.size() : 0;
        Terminal.printResult(
                spec, json, new Done(copies, plan.sameCount(), deleted, mirror.compared()));
        return isComplete ? 0 : 1;
    }

    private void save(Mirror mirror) {
        try {
            mirror.save();
        } catch (IOException e) {
            Terminal.note(
                    spec,
                    "cannot write to %s, so the next run reads the content again: %s"
                            .formatted(cacheDirectory(), e.getMessage()));
        }
    }

    /** Is below the directory in which the launcher keeps its class archives. */
    private static Path cacheDirectory() {
        String service = System.getenv().getOrDefault("CACHE_DIRECTORY", "");
        if (!service.isEmpty()) {
            return Path.of(service, "mirror");
        }
        String user = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
        return Path.of(user.isEmpty() ? home + "/.cache" : user, "cyxcloud", "mirror");
    }

    private record Done(Outcome copies, long same, long deleted, String compared) {
        @Override
        public String toString() {
            return "%s%n%,d unchanged, %,d deleted; compared %s"
                    .formatted(copies, same, deleted, compared);
        }
    }

    /** A planned change to a file or object. */
    private record Change(String action, String name) {}

    private void show(String action, Collection<TransferItem> items) {
        PrintWriter out = spec.commandLine().getOut();
        for (TransferItem item : items) {
            out.println(
                    json
                            ? EventJson.render(new Change(action, item.label()))
                            : action + " " + item.label());
        }
        out.flush();
    }
}
