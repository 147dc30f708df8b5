package io.cyxcloud.cli;

import io.cyxcloud.cli.billing.SettleCommand;
import io.cyxcloud.cli.billing.UsageCommand;
import io.cyxcloud.cli.disks.JoinTokenCommand;
import io.cyxcloud.cli.disks.MachineCommand;
import io.cyxcloud.cli.disks.RebalanceCommand;
import io.cyxcloud.cli.disks.StoreCommand;
import io.cyxcloud.cli.doctor.DoctorCommand;
import io.cyxcloud.cli.drill.DrillCommand;
import io.cyxcloud.cli.help.CommandGroups;
import io.cyxcloud.cli.help.CompletionCommand;
import io.cyxcloud.cli.help.VersionCommand;
import io.cyxcloud.cli.log.EventsCommand;
import io.cyxcloud.cli.log.LogCommand;
import io.cyxcloud.cli.log.QuarantineCommand;
import io.cyxcloud.cli.log.SchemasCommand;
import io.cyxcloud.cli.log.TraceCommand;
import io.cyxcloud.cli.migrate.JobCommand;
import io.cyxcloud.cli.migrate.MigrateCommand;
import io.cyxcloud.cli.migrate.ReplicationCommand;
import io.cyxcloud.cli.objects.BucketsCommand;
import io.cyxcloud.cli.objects.ObjectsCommand;
import io.cyxcloud.cli.objects.PurgesCommand;
import io.cyxcloud.cli.objects.TrimHistoryCommand;
import io.cyxcloud.cli.objects.UndeleteCommand;
import io.cyxcloud.cli.recovery.RecoverCommand;
import io.cyxcloud.cli.recovery.SalvageCommand;
import io.cyxcloud.cli.recovery.VerifyCommand;
import io.cyxcloud.cli.roles.DevCommand;
import io.cyxcloud.cli.roles.ProjectionCommand;
import io.cyxcloud.cli.roles.RoleCommand;
import io.cyxcloud.cli.roles.ServerCommand;
import io.cyxcloud.cli.setup.ApplyCommand;
import io.cyxcloud.cli.setup.ConfigCommand;
import io.cyxcloud.cli.setup.InitCommand;
import io.cyxcloud.cli.setup.KeysCommand;
import io.cyxcloud.cli.setup.PkiCommand;
import io.cyxcloud.cli.setup.TopicsCommand;
import io.cyxcloud.cli.setup.UpgradeCommand;
import io.cyxcloud.cli.simulate.SimulateCommand;
import io.cyxcloud.cli.status.ClassesCommand;
import io.cyxcloud.cli.status.StatusCommand;
import io.cyxcloud.cli.transfer.CatCommand;
import io.cyxcloud.cli.transfer.CopyCommand;
import io.cyxcloud.cli.transfer.DiskUsageCommand;
import io.cyxcloud.cli.transfer.ListCommand;
import io.cyxcloud.cli.transfer.MakeBucketCommand;
import io.cyxcloud.cli.transfer.MirrorCommand;
import io.cyxcloud.cli.transfer.MoveCommand;
import io.cyxcloud.cli.transfer.PresignCommand;
import io.cyxcloud.cli.transfer.RemoveBucketCommand;
import io.cyxcloud.cli.transfer.RemoveCommand;
import io.cyxcloud.cli.transfer.StatCommand;
import io.cyxcloud.cli.users.UserCommand;
import io.cyxcloud.events.codec.RulesException;
import io.cyxcloud.events.log.ArchiveUnavailableException;
import io.cyxcloud.events.log.LogGapException;
import io.cyxcloud.runtime.config.ConfigException;
import io.cyxcloud.runtime.config.Spelling;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.ClassArchive;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.runtime.process.PinnedFile;
import io.cyxcloud.runtime.process.VectorModule;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.UnmatchedArgumentException;

/** The {@code cyxcloud} command. Exit codes: 0 for success, 1 for failure, 2 for a usage error. */
@Command(
        name = "cyxcloud",
        description = "S3-compatible, erasure-coded object store on an event log.",
        footer = "In a source checkout, './cyxcloud bench' runs the benchmarks.",
        versionProvider = VersionCommand.class,
        synopsisSubcommandLabel = "COMMAND")
public final class CyxCloud {
    private static final List<Class<?>> COMMANDS =
            List.of(
                    ServerCommand.class,
                    DevCommand.class,
                    RoleCommand.class,
                    RebalanceCommand.class,
                    JoinTokenCommand.class,
                    MachineCommand.class,
                    ProjectionCommand.class,
                    StatusCommand.class,
                    EventsCommand.class,
                    TraceCommand.class,
                    QuarantineCommand.class,
                    ClassesCommand.class,
                    TopicsCommand.class,
                    SchemasCommand.class,
                    LogCommand.class,
                    RecoverCommand.class,
                    DrillCommand.class,
                    UpgradeCommand.class,
                    SalvageCommand.class,
                    BucketsCommand.class,
                    InitCommand.class,
                    ApplyCommand.class,
                    ObjectsCommand.class,
                    TrimHistoryCommand.class,
                    PurgesCommand.class,
                    ListCommand.class,
                    MakeBucketCommand.class,
                    CopyCommand.class,
                    MirrorCommand.class,
                    MigrateCommand.class,
                    ReplicationCommand.class,
                    JobCommand.class,
                    RemoveCommand.class,
                    RemoveBucketCommand.class,
                    UndeleteCommand.class,
                    MoveCommand.class,
                    CatCommand.class,
                    StatCommand.class,
                    DiskUsageCommand.class,
                    PresignCommand.class,
                    PkiCommand.class,
                    KeysCommand.class,
                    UserCommand.class,
                    UsageCommand.class,
                    SettleCommand.class,
                    ConfigCommand.class,
                    CompletionCommand.class,
                    StoreCommand.class,
                    VerifyCommand.class,
                    DoctorCommand.class,
                    SimulateCommand.class,
                    VersionCommand.class);

    /** The command that describes all other commands. */
    private static final String NEEDS_ALL_COMMANDS = "completion";

    /** The commands whose output is a log, and not their result. */
    private static final Set<String> DAEMONS = Set.of("server", "dev", "role");

    private static final Set<String> HELP_OPTIONS = Set.of("-h", "--help", "-V", "--version");

    private static final int EXIT_FAILURE = 1;
    private static final int EXIT_USAGE = 2;

    @Option(
            names = "--verbose",
            scope = ScopeType.INHERIT,
            description = "Print a stack trace on error.")
    private boolean verbose;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Print the version.")
    @SuppressWarnings("unused") // picocli prints the version
    private boolean version;

    public static void main(String[] arguments) {
        VectorModule.load();
        int status = commandLineFor(arguments).execute(arguments);
        ClassArchive.onExit(status == 0);
        System.exit(status);
    }

    /** Builds a command line with all subcommands. */
    public static CommandLine commandLine() {
        List<Object> commands = new ArrayList<>(COMMANDS);
        ServiceLoader.load(CommandProvider.class)
                .forEach(provider -> commands.add(provider.command()));
        return commandLine(commands);
    }

    /** Returns as much of a command as the list of commands shows. */
    private static CommandSpec summary(Class<?> type) {
        Command command = type.getAnnotation(Command.class);
        CommandSpec spec = CommandSpec.create().name(command.name()).aliases(command.aliases());
        spec.usageMessage().description(command.description()).hidden(command.hidden());
        return spec;
    }

    /**
     * Builds a command line with only the requested subcommand, if it is known. Scanning the
     * annotations of all commands takes longer than most commands run.
     */
    public static CommandLine commandLineFor(String... arguments) {
        Locale.setDefault(Locale.US); // Formatted numbers end up in replies, rows and file names.
        if (HELP_OPTIONS.containsAll(List.of(arguments))) {
            return commandLine(COMMANDS.stream().map(CyxCloud::summary).toList());
        }
        return COMMANDS.stream()
                .filter(_ -> arguments.length > 0 && !arguments[0].equals(NEEDS_ALL_COMMANDS))
                .filter(type -> type.getAnnotation(Command.class).name().equals(arguments[0]))
                .findFirst()
                .map(type -> commandLine(List.of(type)))
                .orElseGet(CyxCloud::commandLine);
    }

    private static CommandLine commandLine(List<?> commands) {
        CyxCloud command = new CyxCloud();
        CommandLine line = new CommandLine(command);
        commands.forEach(line::addSubcommand);
        addHelp(line);
        CommandGroups.install(line);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setUsageHelpAutoWidth(true);
        line.setExpandAtFiles(false); // server --join @FILE waits for the file
        line.setParameterExceptionHandler(CyxCloud::reportUsageError);
        line.setExecutionExceptionHandler(
                (failure, failed, _) -> command.reportFailure(failure, failed));
        line.setExecutionStrategy(CyxCloud::run);
        return line;
    }

    /** Adds --help to every command that lacks it. Providers' commands may define their own. */
    private static void addHelp(CommandLine line) {
        CommandSpec spec = line.getCommandSpec();
        if (spec.findOption("--help") == null) {
            spec.addOption(
                    OptionSpec.builder("-h", "--help")
                            .usageHelp(true)
                            .description("Show this help.")
                            .build());
        }
        line.getSubcommands().values().forEach(CyxCloud::addHelp);
    }

    private static int run(ParseResult result) {
        ParseResult last = result;
        while (last.hasSubcommand()) {
            requireNoOwnArguments(last);
            last = last.subcommand();
        }
        requireNoEmptyArgument(last);
        requireUsablePaths(last);
        // `cyxcloud` and `cyxcloud bucket` have no action of their own, so print the usage
        Object command = last.commandSpec().userObject();
        boolean callable = command instanceof Runnable || command instanceof Callable;
        if (!callable && command.getClass().isAnnotationPresent(Command.class)) {
            Integer helpExitCode = CommandLine.executeHelpRequest(result);
            if (helpExitCode == null) {
                last.commandSpec().commandLine().usage(System.err);
                return EXIT_USAGE;
            }
            return helpExitCode;
        }
        int status = new CommandLine.RunLast().execute(result);
        CommandLine line = last.commandSpec().commandLine();
        line.getOut().flush();
        boolean isDaemon =
                result.hasSubcommand()
                        && DAEMONS.contains(result.subcommand().commandSpec().name());
        if (!isDaemon && System.out.checkError()) {
            line.getErr().println("cyxcloud: cannot write to standard output");
            return Math.max(status, EXIT_FAILURE);
        }
        return status;
    }

    /** An unset shell variable must not select the working directory, or every key. */
    private static void requireNoEmptyArgument(ParseResult command) {
        for (ArgSpec given : command.matchedArgs()) {
            if (given.originalStringValues().contains("")) {
                throw new ParameterException(
                        command.commandSpec().commandLine(), name(given) + " cannot be empty");
            }
        }
    }

    /** Neither another user nor a mistaken URL may choose where a command reads or writes. */
    private static void requireUsablePaths(ParseResult command) {
        try {
            for (ArgSpec argument : command.commandSpec().args()) {
                Object value = argument.getValue();
                for (Object one : value instanceof List<?> all ? all : Arrays.asList(value)) {
                    if (one instanceof Path path) {
                        PinnedFile.requireTrustedLinks(DirectoryTree.requireLocal(path));
                    }
                }
            }
        } catch (FileSystemException | OperatorException e) {
            throw new ExecutionException(command.commandSpec().commandLine(), e.getMessage(), e);
        }
    }

    private static String name(ArgSpec argument) {
        return argument instanceof OptionSpec one ? one.longestName() : argument.paramLabel();
    }

    /** Rejects the arguments that precede a subcommand, which would ignore them. */
    private static void requireNoOwnArguments(ParseResult group) {
        for (ArgSpec given : group.matchedArgs()) {
            String name = name(given);
            boolean isHelp =
                    given instanceof OptionSpec one && (one.usageHelp() || one.versionHelp());
            if (!isHelp && !name.equals("--verbose")) {
                CommandSpec subcommand = group.subcommand().commandSpec();
                throw new ParameterException(
                        subcommand.commandLine(),
                        "%s cannot precede '%s'".formatted(name, subcommand.name()));
            }
        }
    }

    private static int reportUsageError(ParameterException failure, String[] arguments) {
        CommandLine line = failure.getCommandLine();
        PrintWriter err = line.getErr();
        err.println("cyxcloud: " + failure.getMessage());
        String meant = failure instanceof UnmatchedArgumentException e ? nearMiss(e) : null;
        if (failure instanceof UnmatchedArgumentException
                && List.of(arguments).contains("list")
                && line.getCommand() instanceof Callable
                && !line.getSubcommands().isEmpty()) {
            err.println("Omit 'list': '" + line.getCommandSpec().qualifiedName() + "' lists.");
        } else if (meant != null) {
            err.println("Did you mean '" + meant + "'?");
        } else {
            err.println("Try '" + line.getCommandSpec().qualifiedName() + " --help'.");
        }
        return EXIT_USAGE;
    }

    /**
     * Returns the command or option that was probably meant. picocli's own suggestions need only a
     * shared pair of letters, so it offers {@code remove} for {@code create}.
     */
    private static @Nullable String nearMiss(UnmatchedArgumentException failure) {
        if (failure.getUnmatched().isEmpty()) {
            return null;
        }
        String typed = failure.getUnmatched().getFirst().split("=", 2)[0];
        CommandSpec spec = failure.getCommandLine().getCommandSpec();
        Stream<String> options =
                spec.options().stream().filter(one -> !one.hidden()).map(OptionSpec::longestName);
        Stream<String> commands =
                spec.subcommands().values().stream()
                        .map(CommandLine::getCommandSpec)
                        .filter(one -> !one.usageMessage().hidden())
                        .map(CommandSpec::name);
        // Two edits would turn "unset" into "set", and one "rm" into "rb".
        int editsMax = typed.length() > 2 ? 1 : 0;
        return Spelling.nearest(typed, Stream.concat(options, commands).toList(), editsMax);
    }

    private int reportFailure(Exception failure, CommandLine failed) {
        PrintWriter err = failed.getErr();
        if (verbose) {
            failure.printStackTrace(err);
            return EXIT_FAILURE;
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof AuthorizationException) {
                err.println(
                        "cyxcloud: the brokers denied access (%s). Commands need a tls.certificate of role operator, and each server one of its own role; an external Kafka needs the matching ACLs."
                                .formatted(cause.getMessage()));
                return EXIT_FAILURE;
            }
        }
        boolean expected =
                failure instanceof OperatorException
                        || failure instanceof FileSystemException
                        || failure instanceof ConfigException
                        || failure instanceof LogGapException
                        || failure instanceof RulesException
                        || failure instanceof ArchiveUnavailableException;
        err.println(
                "cyxcloud: "
                        + (expected ? OperatorException.describe(failure) : firstLine(failure))
                        + (expected ? "" : " (use --verbose for a stack trace)"));
        return EXIT_FAILURE;
    }

    private static String firstLine(Throwable failure) {
        String message = failure.getMessage() == null ? "" : failure.getMessage();
        return failure.getClass().getSimpleName()
                + message.lines().findFirst().map(line -> ": " + line).orElse("");
    }
}
