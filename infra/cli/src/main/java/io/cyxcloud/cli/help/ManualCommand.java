package io.cyxcloud.cli.help;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/** Writes man pages. */
@Command(
        name = "manual",
        description = "Write a man page for each command into a directory.",
        footer = {
            "The distribution already includes the man pages:",
            "  man -M /opt/cyxcloud/share/man cyxcloud-log-export"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ManualCommand implements Callable<Integer> {
    @Parameters(paramLabel = "DIR", description = "Output directory. Created if it does not exist.")
    private Path directory;

    @Spec private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        Files.createDirectories(directory);
        write(spec.root());
        return 0;
    }

    private void write(CommandSpec command) throws IOException {
        ManPage page = new ManPage(command);
        Files.writeString(directory.resolve(page.name() + ".1"), page.text());
        for (CommandLine subcommand : command.subcommands().values()) {
            if (!subcommand.getCommandSpec().usageMessage().hidden()) {
                write(subcommand.getCommandSpec());
            }
        }
    }
}
