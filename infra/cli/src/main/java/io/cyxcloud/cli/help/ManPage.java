package io.cyxcloud.cli.help;

import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

import java.util.Locale;

/** What {@code --help} says of a command, as a page for man. Pure. */
record ManPage(CommandSpec command) {
    /** As {@code cyxcloud-log-export}. */
    String name() {
        return command.qualifiedName("-");
    }

    String text() {
        StringBuilder page = new StringBuilder();
        page.append(".TH \"")
                .append(escaped(name().toUpperCase(Locale.ROOT)))
                .append("\" 1 \"\" CyxCloud CyxCloud\n");
        section(page, "NAME");
        line(page, name() + " - " + said(command.usageMessage().description()));
        section(page, "SYNOPSIS");
        page.append(".nf\n");
        new Help(command, Help.defaultColorScheme(Help.Ansi.OFF))
                .synopsis(0)
                .lines()
                .forEach(line -> line(page, line));
        page.append(".fi\n");
        if (!command.positionalParameters().isEmpty()) {
            section(page, "PARAMETERS");
            command.positionalParameters()
                    .forEach(parameter -> entry(page, parameter.paramLabel(), parameter));
        }
        section(page, "OPTIONS");
        command.options().stream()
                .filter(option -> !option.hidden())
                .forEach(option -> entry(page, label(option), option));
        if (!command.subcommands().isEmpty()) {
            section(page, "COMMANDS");
            command.subcommands().values().forEach(below -> entry(page, below.getCommandSpec()));
        }
        if (command.usageMessage().footer().length > 0) {
            section(page, "NOTES");
            for (String line : command.usageMessage().footer()) {
                note(page, said(line));
            }
        }
        return page.toString();
    }

    private static String label(OptionSpec option) {
        String names = String.join(", ", option.names());
        return option.arity().max() == 0 ? names : names + "=" + option.paramLabel();
    }

    private static void entry(StringBuilder page, String label, ArgSpec argument) {
        entry(page, label, String.join(" ", argument.description())); // formatted already
    }

    private static void entry(StringBuilder page, CommandSpec below) {
        if (!below.usageMessage().hidden()) {
            entry(page, below.name(), said(below.usageMessage().description()));
        }
    }

    private static void entry(StringBuilder page, String label, String text) {
        page.append(".TP\n.B ").append(escaped(label)).append('\n');
        line(page, text);
    }

    /** Picocli's texts are format strings. */
    private static String said(String... lines) {
        return String.join(" ", lines).formatted();
    }

    /** Examples are indented. */
    private static void note(StringBuilder page, String text) {
        if (text.startsWith("  ")) {
            page.append(".nf\n");
            line(page, "    " + text.strip());
            page.append(".fi\n");
        } else {
            page.append(".PP\n");
            line(page, text);
        }
    }

    private static void section(StringBuilder page, String title) {
        page.append(".SH ").append(title).append('\n');
    }

    /** Text, whatever it begins with. */
    private static void line(StringBuilder page, String text) {
        page.append("\\&").append(escaped(text)).append('\n');
    }

    private static String escaped(String text) {
        return text.replace("\\", "\\e").replace("-", "\\-");
    }
}
