package io.cyxcloud.infra.command;

import io.cyxcloud.infra.OperatorException;
import io.cyxcloud.infra.transfer.Place;
import io.cyxcloud.infra.transfer.Place.Local;
import io.cyxcloud.infra.transfer.Place.Remote;
import io.cyxcloud.infra.transfer.Progress;
import io.cyxcloud.infra.transfer.Progress.Outcome;
import io.cyxcloud.infra.transfer.S3Endpoint;
import io.cyxcloud.infra.transfer.Transfers;
import io.cyxcloud.infra.transfer.core.Item;
import io.cyxcloud.infra.transfer.core.MirrorPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Copies files and objects between the local file system and buckets.
 */
@Command(
        name = "cp",
        description = "Copy between local files and buckets.",
        footer = {
            "Examples:",
            "  cyxcloud cp cat.jpg s3://photos/2026/",
            "  cyxcloud cp s3://photos/2026/cat.jpg .",
            "  cyxcloud cp -r holidays s3://photos/holidays",
            "Exit code: 0 if everything was copied, 1 otherwise."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class CopyCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "FROM", description = "Source: a local path or s3://BUCKET/KEY.")
    private String from;

    @Parameters(
            index = "1",
            paramLabel = "TO",
            description = "Destination: a local path or s3://BUCKET/KEY. If it is a directory or ends with a slash, the source is copied into it.")
    private String to;

    @Option(
            names = {"-r", "--recursive"},
            description = "Copy everything under FROM to TO.")
    private boolean recursive;

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    @Mixin private EndpointOptions options = new EndpointOptions();

    @Spec private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        Place source = Place.parse(from);
        Place target = Place.parse(to);
        if (source instanceof Local && target instanceof Local) {
            throw new OperatorException("the source or the destination must be s3://BUCKET/KEY");
        }
        try (S3Endpoint endpoint = options.open();
                Transfers transfers = new Transfers(endpoint)) {
            return recursive ? tree(transfers, source, target) : one(transfers, source, target);
        }
    }

    private int tree(Transfers transfers, Place source, Place target) throws IOException {
        MirrorPlan all = transfers.all(source);
        if (all.copies().isEmpty()) {
            throw new OperatorException("no files or objects found under " + source);
        }
        Outcome outcome = Terminal.copy(spec, transfers, source, target, all);
        Terminal.tell(spec, json, outcome);
        return outcome.failed() == 0 ? 0 : 1;
    }

    private int one(Transfers transfers, Place source, Place target) throws IOException {
        Item item = transfers.find(source);
        Outcome outcome;
        try (Progress progress = Terminal.progress(spec, 1, item.sizeBytes())) {
            transfers.copy(
                    source,
                    isFolder(target) ? target.below(source.fileName()) : target,
                    item,
                    progress);
            outcome = progress.outcome();
        }
        Terminal.tell(spec, json, outcome);
        return 0;
    }

    private boolean isFolder(Place target) {
        return switch (target) {
            case Remote remote -> remote.key().isEmpty() || remote.key().endsWith("/");
            case Local(var path) -> to.endsWith("/") || Files.isDirectory(path);
        };
    }
}
