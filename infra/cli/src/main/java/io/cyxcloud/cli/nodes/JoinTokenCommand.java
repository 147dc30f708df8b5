package io.cyxcloud.cli.nodes;

import io.cyxcloud.cli.options.ServerOptions;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.server.config.ConfigValue;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.pki.PemFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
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

    @Mixin private ServerOptions server = new ServerOptions();

    @Override
    public Integer call() throws IOException {
        Duration validity = validity();
        String token = ServerOptions.admin(server.find()).invite(validity);
        if (file == null) {
            spec.commandLine().getOut().println(token);
        } else {
            DurableFiles.createParents(file);
            PemFiles.writePrivate(file, token + "\n");
        }
        return 0;
    }

    private Duration validity() {
        try {
            return ConfigValue.duration(expires);
        } catch (IllegalArgumentException e) {
            throw new OperatorException(
                    "--expires " + expires + ": expected a duration such as 10m or 1h", e);
        }
    }
}
