package io.cyxcloud.cli.help;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Writes man pages, whose sections are those of picocli's {@code --help} text. */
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
        Files.writeString(directory.resolve(command.qualifiedName("-") + ".1"), page(command));
        for (CommandLine subcommand : command.subcommands().values()) {
            if (!subcommand.getCommandSpec().usageMessage().hidden()) {
                write(subcommand.getCommandSpec());
            }
        }
    }

    private static String page(CommandSpec command) {
        String name = command.qualifiedName("-");
        Help help = new Help(command, Help.defaultColorScheme(Help.Ansi.OFF));
        String summary = help.description().strip().replaceAll("\\s+", " ");
        return ".TH %s 1 \"\" CyxCloud CyxCloud\n.SH NAME\n%s \\- %s\n"
                        .formatted(name.toUpperCase(Locale.ROOT), name, escape(summary))
                + section("SYNOPSIS", help.synopsis(0))
                + section("PARAMETERS", help.parameterList())
                + section("OPTIONS", help.optionList())
                + section("COMMANDS", help.commandList())
                + section("NOTES", help.footer());
    }

    /** Keeps picocli's layout. The {@code \&} stops roff from reading a line as a request. */
    private static String section(String title, String text) {
        return text.isBlank()
                ? ""
                : ".SH %s\n.nf\n%s.fi\n"
                        .formatted(title, escape(text).replaceAll("(?m)^", "\\\\&"));
    }

    private static String escape(String text) {
        return text.replace("\\", "\\e").replace("-", "\\-");
    }
}
