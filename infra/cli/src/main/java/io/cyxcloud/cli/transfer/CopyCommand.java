package io.cyxcloud.cli.transfer;

import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.cli.options.TransferOptions;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.tools.transfer.TransferLocation;
import io.cyxcloud.tools.transfer.TransferLocation.Local;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import io.cyxcloud.tools.transfer.TransferProgress;
import io.cyxcloud.tools.transfer.TransferProgress.Outcome;
import io.cyxcloud.tools.transfer.Transfers;
import io.cyxcloud.tools.transfer.core.MirrorPlan;
import io.cyxcloud.tools.transfer.core.TransferItem;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Copies files and objects between the local file system and buckets. */
@Command(
        name = "cp",
        description = "Copy between local files and buckets.",
        footer = {
            "Examples:",
            "  cyxcloud cp cat.jpg s3://photos/2026/",
            "  cyxcloud cp s3://photos/2026/cat.jpg .",
            "  cyxcloud cp -r holidays s3://photos/holidays",
            "  cyxcloud cp -r --source-profile old s3://photos s3://photos",
            "Exit code: 0 if everything was copied, 1 otherwise."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class CopyCommand implements Callable<Integer> {
    @Parameters(
            index = "0",
            paramLabel = "FROM",
            description = "Source: a local path or s3://BUCKET/KEY.")
    private String from;

    @Parameters(
            index = "1",
            paramLabel = "TO",
            description =
                    "Destination: a local path or s3://BUCKET/KEY. If it is a directory or ends"
                            + " with a slash, the source is copied into it.")
    private String to;

    @Option(
            names = {"-r", "--recursive"},
            description = "Copy everything under FROM to TO.")
    private boolean recursive;

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    @Mixin private TransferOptions options = new TransferOptions();

    @Spec private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        TransferLocation source = TransferLocation.parse(from);
        TransferLocation target = TransferLocation.parse(to);
        return options.run(
                source,
                target,
                transfers ->
                        recursive
                                ? copyTree(transfers, source, target)
                                : copySingle(transfers, source));
    }

    private int copyTree(Transfers transfers, TransferLocation source, TransferLocation target)
            throws IOException {
        MirrorPlan plan = transfers.planFullCopy(source);
        if (plan.copies().isEmpty()) {
            throw new OperatorException("no files or objects found under " + source);
        }
        Outcome outcome = Terminal.copy(spec, transfers, source, target, plan);
        Terminal.printResult(spec, json, outcome);
        return outcome.failed() == 0 ? 0 : 1;
    }

    private int copySingle(Transfers transfers, TransferLocation source) throws IOException {
        TransferItem item = transfers.find(source);
        Outcome outcome;
        try (TransferProgress progress = Terminal.progress(spec, 1, item.sizeBytes())) {
            transfers.copy(source, destination(source, to), item, progress);
            outcome = progress.outcome();
        }
        Terminal.printResult(spec, json, outcome);
        return 0;
    }

    /** Returns where a single source goes: into TO if that is a directory, and otherwise to TO. */
    static TransferLocation destination(TransferLocation source, String to) {
        TransferLocation target = TransferLocation.parse(to);
        return isDirectory(target, to) ? target.resolve(source.fileName()) : target;
    }

    private static boolean isDirectory(TransferLocation target, String to) {
        return switch (target) {
            case Remote remote -> remote.key().isEmpty() || remote.key().endsWith("/");
            case Local(var path) -> to.endsWith("/") || Files.isDirectory(path);
        };
    }
}
