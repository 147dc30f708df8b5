package io.cyxcloud.cli.log;

import picocli.CommandLine.Command;

/** Groups the commands that maintain the event log. */
@Command(
        name = "log",
        description = "Checkpoint, export or replay the event log.",
        subcommands = {
            CheckpointCommand.class,
            LogStatusCommand.class,
            ExportCommand.class,
            DigestCommand.class,
            ReplayCommand.class,
            ClockCommand.class
        })
public final class LogCommand {}
