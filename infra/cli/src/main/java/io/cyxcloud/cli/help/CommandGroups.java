package io.cyxcloud.cli.help;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Lists the top-level commands under headings in {@code cyxcloud --help}. */
public final class CommandGroups {
    private static final int INDENT = 2;

    private record Group(String heading, List<String> commands) {
        Group(String heading, String commands) {
            this(heading, List.of(commands.split(" ", -1)));
        }
    }

    private static final List<Group> GROUPS =
            List.of(
                    new Group("Run a cluster", "server dev apply"),
                    new Group(
                            "Buckets and objects (S3)",
                            "ls mb rb cp mv mirror rm cat stat du presign"),
                    new Group(
                            "Data management",
                            "undelete bucket object trim-history purges classes migrate replication job"),
                    new Group("Users and keys", "user keys pki"),
                    new Group(
                            "Cluster operations",
                            "status doctor machine join-token rebalance upgrade verify config"),
                    new Group("Events and billing", "trace events schemas projection usage settle"),
                    new Group(
                            "Log maintenance and recovery",
                            "log topics quarantine store recover salvage drill"),
                    new Group("Separate roles", "init role"),
                    new Group("Tools", "simulate bench completion version"));

    private CommandGroups() {}

    /** Returns whether a group contains a command. */
    public static boolean contains(String command) {
        return GROUPS.stream().anyMatch(group -> group.commands().contains(command));
    }

    /**
     * Replaces the flat command list in the help of the root command, but not of its subcommands.
     */
    public static void install(CommandLine root) {
        Map<String, IHelpSectionRenderer> sections = root.getHelpSectionMap();
        sections.put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, _ -> "");
        sections.put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandGroups::render);
    }

    private static String render(Help help) {
        Map<String, Help> commands = help.subcommands();
        int width = commands.keySet().stream().mapToInt(String::length).max().orElse(0);
        // The command of a third-party provider has no group.
        Group other =
                new Group(
                        "Other",
                        commands.keySet().stream().filter(name -> !contains(name)).toList());
        StringBuilder text = new StringBuilder();
        for (Group group : Stream.concat(GROUPS.stream(), Stream.of(other)).toList()) {
            TextTable table =
                    TextTable.forColumns(
                            help.colorScheme(),
                            new Column(width + INDENT, INDENT, Column.Overflow.SPAN),
                            new Column(
                                    help.commandSpec().usageMessage().width() - width - INDENT,
                                    INDENT,
                                    Column.Overflow.WRAP));
            for (String name : group.commands()) {
                Help command = commands.get(name);
                if (command != null) {
                    table.addRowValues(
                            help.colorScheme().commandText(name),
                            help.colorScheme()
                                    .text(command.commandSpec().usageMessage().description()[0]));
                }
            }
            if (table.rowCount() > 0) {
                text.append("%n%s:%n%s".formatted(group.heading(), table));
            }
        }
        return text + System.lineSeparator();
    }
}
