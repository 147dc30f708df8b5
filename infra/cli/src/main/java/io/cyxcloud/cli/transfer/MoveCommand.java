package io.cyxcloud.cli.transfer;

import io.cyxcloud.cli.transfer.CopyArguments.Source;
import io.cyxcloud.events.value.Plural;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Moves files and objects. */
@Command(
        name = "mv",
        description = "Move between local files and buckets.",
        footer = {
            "Each source is deleted after its copy has been checked. Directories remain.",
            "Examples:",
            "  cyxcloud mv cat.jpg s3://photos/2026/",
            "  cyxcloud mv -r s3://photos/new s3://photos/2026",
            "Exit code: 0 if everything was moved, 1 otherwise."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class MoveCommand implements Callable<Integer> {

    @Option(
            names = "--accept-loss",
            description =
                    "Move from another store without versioning, where a concurrent change of the source can be lost.")
    private boolean acceptsLoss;

    @Mixin private CopyArguments arguments = new CopyArguments();
    @Spec private CommandSpec spec;

    private record Done(long moved, long failed, long bytes, double seconds) {
        @Override
        public String toString() {
            return "%,d of %s moved".formatted(moved, Plural.of(moved + failed, "file"));
        }
    }

    @Override
    public Integer call() throws IOException {
        return arguments.run(
                spec,
                acceptsLoss ? Source.DELETED_ACCEPTING_LOSS : Source.DELETED,
                all -> new Done(all.copied(), all.failed(), all.bytes(), all.seconds()));
    }
}
