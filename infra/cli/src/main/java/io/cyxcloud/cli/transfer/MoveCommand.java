package io.cyxcloud.cli.transfer;

import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.cli.options.TransferOptions;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.tools.transfer.Moves;
import io.cyxcloud.tools.transfer.TransferLocation;
import io.cyxcloud.tools.transfer.TransferProgress;
import io.cyxcloud.tools.transfer.TransferProgress.Outcome;
import io.cyxcloud.tools.transfer.Transfers;
import io.cyxcloud.tools.transfer.core.MirrorPlan;
import io.cyxcloud.tools.transfer.core.TransferItem;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Moves files and objects. */
@Command(
        name = "mv",
        description = "Move between local files and buckets.",
        footer = {
            "Each source is deleted after its copy has succeeded. Directories remain.",
            "Examples:",
            "  cyxcloud mv cat.jpg s3://photos/2026/",
            "  cyxcloud mv -r s3://photos/new s3://photos/2026",
            "Exit code: 0 if everything was moved, 1 otherwise."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class MoveCommand implements Callable<Integer> {

    @Parameters(
            index = "0",
            paramLabel = "FROM",
            description = "Source: a local path or s3://BUCKET/KEY.")
    private String from;

    @Parameters(
            index = "1",
            paramLabel = "TO",
            description =
                    "Destination: a local path or s3://BUCKET/KEY. If it is a directory or ends with a slash, the source is moved into it.")
    private String to;

    @Option(
            names = {"-r", "--recursive"},
            description = "Move everything under FROM to TO.")
    private boolean recursive;

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    @Mixin private TransferOptions options = new TransferOptions();
    @Spec private CommandSpec spec;

    private record Done(long moved, long failed, long bytes, double seconds) {
        @Override
        public String toString() {
            return "%,d of %,d files moved".formatted(moved, moved + failed);
        }
    }

    @Override
    public Integer call() throws IOException {
        TransferLocation source = TransferLocation.parse(from);
        TransferLocation target = TransferLocation.parse(to);
        return options.run(
                source,
                target,
                transfers -> {
                    Outcome outcome =
                            recursive
                                    ? moveTree(transfers, source, target)
                                    : moveSingle(transfers, source);
                    Terminal.printResult(
                            spec,
                            json,
                            new Done(
                                    outcome.copied(),
                                    outcome.failed(),
                                    outcome.bytes(),
                                    outcome.seconds()));
                    return outcome.failed() == 0 ? 0 : 1;
                });
    }

    private Outcome moveTree(Transfers transfers, TransferLocation source, TransferLocation target)
            throws IOException {
        MirrorPlan plan = transfers.planFullCopy(source);
        if (plan.copies().isEmpty()) {
            throw new OperatorException("no files or objects found under " + source);
        }
        try (TransferProgress progress =
                Terminal.progress(spec, plan.copies().size(), plan.copyBytes())) {
            new Moves(transfers).move(source, target, plan.copies(), progress);
            return progress.outcome();
        }
    }

    private Outcome moveSingle(Transfers transfers, TransferLocation source) throws IOException {
        TransferItem item = transfers.find(source);
        try (TransferProgress progress = Terminal.progress(spec, 1, item.sizeBytes())) {
            new Moves(transfers).move(source, CopyCommand.destination(source, to), item, progress);
            return progress.outcome();
        }
    }
}
