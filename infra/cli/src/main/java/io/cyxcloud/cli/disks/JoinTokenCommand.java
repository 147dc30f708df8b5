package io.cyxcloud.cli.disks;

import io.cyxcloud.admin.cluster.ClusterApi;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.OutputFiles;
import io.cyxcloud.events.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Creates a token with which one machine can join the cluster. */
@Command(
        name = "join-token",
        description = "Print a token with which one more machine can join the cluster.",
        footer = {
            "The token is a secret: its holder receives the cluster's keys. On the new machine, run:",
            "  cyxcloud server --join TOKEN DIR..."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class JoinTokenCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Option(
            names = "--expires",
            paramLabel = "TIME",
            defaultValue = "1h",
            description = "How long the token is valid; at most 7d (default: ${DEFAULT-VALUE}).")
    private String expires;

    @Option(
            names = "--to",
            paramLabel = "FILE",
            description = "Write the token to a file with mode 600, for 'server --join @FILE'.")
    private @Nullable Path file;

    @Mixin private AdminOptions options = new AdminOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (file != null) {
            OutputFiles.prepare(file);
        }
        String token =
                options.call(ClusterApi.JOIN_TOKEN, new ClusterApi.Invitation(expires)).token();
        if (file == null) {
            spec.commandLine().getOut().println(token);
        } else {
            OutputFiles.replace(file, token + "\n", DurableFiles.OWNER_ONLY);
        }
        return 0;
    }
}
