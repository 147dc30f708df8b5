package io.cyxcloud.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Writes man pages, whose sections are those of picocli's {@code --help} text. The release script
 * runs it, and the distribution includes the pages.
 */
public final class ManPages {
    private ManPages() {}

    /** Takes the output directory as its only argument. */
    public static void main(String[] arguments) throws IOException {
        write(Path.of(arguments[0]));
    }

    /** Writes a page for each command. Creates the directory if it does not exist. */
    public static void write(Path directory) throws IOException {
        write(Files.createDirectories(directory), CyxCloud.commandLine().getCommandSpec());
    }

    private static void write(Path directory, CommandSpec command) throws IOException {
        Files.writeString(directory.resolve(command.qualifiedName("-") + ".1"), page(command));
        for (CommandLine subcommand : command.subcommands().values()) {
            if (!subcommand.getCommandSpec().usageMessage().hidden()) {
                write(directory, subcommand.getCommandSpec());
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
