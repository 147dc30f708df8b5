package io.cyxcloud.cli.transfer;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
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
    @Mixin private CopyArguments arguments = new CopyArguments();
    @Spec private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        return arguments.run(spec, CopyArguments.Source.KEPT, outcome -> outcome);
    }
}
