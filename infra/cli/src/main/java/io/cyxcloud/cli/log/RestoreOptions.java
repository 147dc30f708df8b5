package io.cyxcloud.cli.log;

import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.server.backup.BackupStore;
import io.cyxcloud.server.backup.core.LogId;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.tools.restore.EmptyBackup;
import io.cyxcloud.tools.restore.LogRestore;
import io.cyxcloud.tools.restore.RestorePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options that {@code log recover} and {@code log import} share. */
final class RestoreOptions {
    @Option(
            names = "--log",
            paramLabel = "ID",
            description = "The log to restore, if the command reports several.")
    private @Nullable String log;

    @Option(
            names = "--accept-loss",
            description = "Restore up to a damaged step, and lose the changes after it.")
    private boolean acceptLoss;

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    /** Starts the brokers, and returns the directories of the replicas that they replace. */
    interface Brokers {
        List<Path> start() throws IOException, InterruptedException;
    }

    /**
     * Verifies the source, then starts the brokers, restores, and prints the recovery point.
     *
     * @param replicas stopped replicas, which are enough if their log has had no backup
     */
    void restore(
            CommandSpec spec,
            CyxConfig.Kafka kafka,
            BackupStore source,
            List<Path> replicas,
            Brokers brokers)
            throws InterruptedException {
        LogRestore.Result result;
        try {
            LogRestore restore = new LogRestore(kafka, line -> LogReport.progress(spec, line));
            Optional<RestorePlan> empty =
                    log == null && !replicas.isEmpty()
                            ? EmptyBackup.plan(source, replicas)
                            : Optional.empty();
            RestorePlan plan =
                    empty.isPresent() ? empty.get() : restore.plan(source, parse(log), acceptLoss);
            result = restore.restore(source, plan, brokers.start());
        } catch (LogUnavailableException | KafkaException | IOException e) {
            throw new OperatorException("the restore failed: " + e.getMessage(), e);
        }
        LogReport.print(spec, LogReport.restored(result, json));
    }

    /** Parses the argument of {@code --log}; null if there is none. */
    static @Nullable LogId parse(@Nullable String text) {
        return text == null
                ? null
                : LogId.parse(text)
                        .orElseThrow(() ->
                                new OperatorException(
                                        "--log: expected an id such as 000001-NAME, not " + text));
    }
}
