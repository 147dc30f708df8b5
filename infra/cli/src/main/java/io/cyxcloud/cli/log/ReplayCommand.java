package io.cyxcloud.cli.log;

import io.cyxcloud.backup.files.DiskBackup;
import io.cyxcloud.backup.format.Checkpoints;
import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.cli.options.TimestampArgument;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.placement.api.query.PartitionDigest;
import io.cyxcloud.placement.replay.Replay;
import io.cyxcloud.placement.replay.ReplayEnd;
import io.cyxcloud.placement.replay.ReplayStart;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.runtime.process.FileOwners;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Replays the event log into new state stores. */
@Command(
        name = "replay",
        description = "Replay the event log into new stores and print their digests.",
        footer =
                "Exit code: 0 on success, 1 on failure or if the digests differ from those in"
                        + " --to.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ReplayCommand implements Callable<Integer> {
    @Option(
            names = "--into",
            required = true,
            paramLabel = "DIR",
            description = "Directory for the stores. Must be new or empty.")
    private Path into;

    @Option(
            names = "--to",
            paramLabel = "T",
            description =
                    "Where to stop: a time (ISO-8601 or Unix milliseconds), or a file written by"
                            + " 'cyxcloud log digest --json'. Default: the end of the log.")
    private @Nullable String to;

    @Option(
            names = "--from-checkpoint",
            description =
                    "Start from the newest checkpoint even if the whole log is available. A"
                            + " truncated log always does, which needs the key file and the disks.")
    private boolean fromCheckpoint;

    @Option(names = "--json", description = "Print each partition's digest as JSON.")
    private boolean json;

    @Mixin private BrokerOptions broker = new BrokerOptions();

    @Spec private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException, IOException {
        DirectoryTree.requireUsableName(into);
        boolean toDigests = to != null && Files.isRegularFile(Path.of(to));
        List<PartitionDigest> live =
                toDigests ? DigestReport.parse(Files.readString(Path.of(to))) : List.of();
        ReplayEnd end =
                toDigests
                        ? new ReplayEnd.AfterPositions(
                                live.stream().flatMap(d -> d.positions().stream()).toList())
                        : to == null
                                ? new ReplayEnd.Now()
                                : new ReplayEnd.At(TimestampArgument.parseMs(to));
        CyxConfig config = broker.awaitCluster("replay");
        FileOwners.createTrusted(into);
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        List<PartitionDigest> digests;
        try (DiskBackup backup = DiskBackup.forReplay(config)) {
            Replay replay =
                    new Replay(
                            BrokerLink.access(config.kafka()),
                            new ReplayStart(Checkpoints.ofAllLogs(backup), fromCheckpoint),
                            into,
                            progress -> report(err, progress));
            digests = run(replay, end);
        }
        out.print(json ? DigestReport.json(digests) + "\n" : DigestReport.table(digests));
        List<String> differences = DigestReport.differences(live, digests);
        differences.forEach(err::println);
        if (toDigests && differences.isEmpty()) {
            err.println("equal, all " + Plural.of(live.size(), "partition"));
        }
        out.flush();
        return differences.isEmpty() ? 0 : 1;
    }

    private static List<PartitionDigest> run(Replay replay, ReplayEnd end)
            throws InterruptedException {
        try {
            return replay.run(end);
        } catch (IOException | IllegalStateException | TimeoutException e) {
            throw new OperatorException("the replay failed: " + OperatorException.describe(e), e);
        }
    }

    private static void report(PrintWriter err, Replay.Progress progress) {
        err.printf(
                Locale.ROOT,
                "%-8s %,13d records, %,11d per second, %,13d offsets left%n",
                progress.table().name().toLowerCase(Locale.ROOT),
                progress.recordCount(),
                progress.recordsPerSecond(),
                progress.offsetsRemaining());
        err.flush();
    }
}
