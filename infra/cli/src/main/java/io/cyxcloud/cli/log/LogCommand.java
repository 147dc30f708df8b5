package io.cyxcloud.cli.log;

import picocli.CommandLine.Command;

/** Groups the commands that maintain and recover the event log. */
@Command(
        name = "log",
        description = "Checkpoint, export, recover or reconcile the event log.",
        subcommands = {
            CheckpointCommand.class,
            LogStatusCommand.class,
            ExportCommand.class,
            ImportCommand.class,
            VerifyExportCommand.class,
            RecoverCommand.class,
            ReconcileCommand.class
        })
public final class LogCommand {}
