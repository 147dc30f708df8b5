package io.cyxcloud.cli.transfer;

import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.cli.options.TransferOptions;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.tools.transfer.Moves;
import io.cyxcloud.tools.transfer.TransferLocation;
import io.cyxcloud.tools.transfer.TransferLocation.Local;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import io.cyxcloud.tools.transfer.TransferProgress;
import io.cyxcloud.tools.transfer.TransferProgress.Outcome;
import io.cyxcloud.tools.transfer.Transfers;
import io.cyxcloud.tools.transfer.core.TransferItem;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments of {@code cp} and {@code mv}, and the selection of their files and objects. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class CopyArguments {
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
                            + " with a slash, the source goes into it.")
    private String to;

    @Option(
            names = {"-r", "--recursive"},
            description = "Transfer everything under FROM to TO.")
    private boolean recursive;

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    @Mixin private TransferOptions options = new TransferOptions();

    /** What happens to a source after its copy. */
    enum Source {
        KEPT,
        DELETED,
        /** Also at a store that cannot protect a concurrent change. */
        DELETED_ACCEPTING_LOSS
    }

    /** Copies or moves, prints the result, and returns the exit code. */
    int run(CommandSpec spec, Source fate, Function<Outcome, Record> result) throws IOException {
        TransferLocation source = TransferLocation.parse(from);
        TransferLocation target = TransferLocation.parse(to);
        return options.run(
                source,
                target,
                transfers -> {
                    Outcome outcome = transfer(spec, fate, transfers, source, target);
                    Terminal.printResult(spec, json, result.apply(outcome));
                    return outcome.failed() == 0 ? 0 : 1;
                });
    }

    private Outcome transfer(
            CommandSpec spec,
            Source fate,
            Transfers transfers,
            TransferLocation source,
            TransferLocation target)
            throws IOException {
        Collection<TransferItem> items =
                recursive ? transfers.list(source, target) : List.of(transfers.find(source));
        if (items.isEmpty()) {
            throw new OperatorException("no files or objects found under " + source);
        }
        TransferLocation into =
                !recursive && isDirectory(target) ? target.resolve(source.fileName()) : target;
        if (!recursive && into instanceof Local(var path) && Files.isSymbolicLink(path)) {
            throw new OperatorException(
                    path + " is a link; name the file that it leads to, or use 'cyxcloud cat'");
        }
        long sizeBytes = items.stream().mapToLong(TransferItem::sizeBytes).sum();
        try (TransferProgress progress = Terminal.progress(spec, items.size(), sizeBytes)) {
            Moves moves = new Moves(transfers, fate == Source.DELETED_ACCEPTING_LOSS);
            if (fate != Source.KEPT && recursive) {
                moves.move(source, into, items, progress);
            } else if (fate != Source.KEPT) {
                moves.move(source, into, items.iterator().next(), progress);
            } else if (recursive) {
                transfers.copy(source, into, items, progress);
            } else {
                transfers.copy(source, into, items.iterator().next(), progress);
            }
            return progress.outcome();
        }
    }

    private boolean isDirectory(TransferLocation target) {
        return switch (target) {
            case Remote remote -> remote.key().isEmpty() || remote.key().endsWith("/");
            case Local(var path) -> to.endsWith("/") || Files.isDirectory(path);
        };
    }
}
