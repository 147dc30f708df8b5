package io.cyxcloud.cli.help;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Prints the shell completion script. */
@Command(
        name = "completion",
        description = "Print the completion script for bash and zsh.",
        footer = {"In ~/.bashrc or ~/.zshrc:", "  source <(cyxcloud completion)"})
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class CompletionCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Override
    public Integer call() {
        CommandSpec root = spec.root();
        PrintWriter out = spec.commandLine().getOut();
        out.println(AutoComplete.bash(root.name(), root.commandLine()));
        out.flush();
        return 0;
    }
}
