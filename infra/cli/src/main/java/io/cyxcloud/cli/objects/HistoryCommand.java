package io.cyxcloud.cli.objects;

import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.client.HistoryTrim;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.config.ConfigValue;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.context.ProcessContext;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.status.NodeSpaceReader;
import io.cyxcloud.server.status.core.NodeSpace;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Manages the cluster's history window. */
@Command(
        name = "history",
        description = "Trim the history of deleted objects to free disk space.",
        synopsisSubcommandLabel = "COMMAND")
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class HistoryCommand {
    private static final Duration POLL = Duration.ofSeconds(1);

    /** Longer than a node needs to compact one segment, during which its usage does not fall. */
    private static final int IDLE_POLLS_MAX = 8;

    private static final double MIB = 1 << 20;

    @Spec private CommandSpec spec;

    @Command(
            name = "trim",
            description = "Discard history now, and free the space of deleted objects.",
            footer = {
                "Objects that were deleted or overwritten more than --keep ago can no longer be"
                        + " read as of an earlier time, or restored. This cannot be undone. Current"
                        + " objects, the versions in versioned buckets, locked versions and uploads in"
                        + " progress are not affected.",
                "History then accumulates again, up to placement.horizon. Ctrl-C stops the progress"
                        + " display, not the trim.",
                "Examples:",
                "  cyxcloud history trim --keep 1h",
                "  cyxcloud history trim --keep 0s --yes"
            })
    int trim(
            @Mixin BrokerOptions broker,
            @Option(
                            names = "--keep",
                            paramLabel = "TIME",
                            required = true,
                            description = "Most recent history to keep, such as 0s, 30m or 1d.")
                    String keepText,
            @Option(
                            names = "--by",
                            paramLabel = "WHO",
                            defaultValue = "${sys:user.name}",
                            description = "Requester and reason, recorded in the log.")
                    String by,
            @Option(names = "--yes", description = "Do not prompt for confirmation.") boolean yes,
            @Option(names = "--no-wait", description = "Do not wait for the space to be freed.")
                    boolean noWait)
            throws InterruptedException {
        Duration keep = duration(keepText);
        CyxConfig config = broker.awaitCluster("history");
        try (ProcessContext context = ProcessContext.connect(config, false, _ -> {});
                NodeSpaceReader space = new NodeSpaceReader(BrokerLink.access(config.kafka()))) {
            Metadata metadata = context.metadata(config);
            var _ = metadata.history(); // fails before the prompt if metadata is unavailable
            String prompt =
                    "Objects deleted or overwritten more than %s ago will be lost for good, in all"
                                    .formatted(keepText)
                            + " buckets. Trim the history";
            if (!yes && !Terminal.confirm(prompt)) {
                throw new OperatorException("the history was not trimmed");
            }
            NodeSpace before = space.read();
            HistoryTrim.append(context.commandLog(), keep, by);
            print("history now starts at " + Instant.ofEpochMilli(metadata.history().fromMs()));
            if (!noWait) {
                follow(space, before);
            }
        } catch (MetadataUnavailableException e) {
            throw new OperatorException(
                    "metadata is unavailable: %s. The trim may be incomplete; repeating it is safe"
                            .formatted(e.getMessage()),
                    e);
        }
        return 0;
    }

    /** Prints progress until the nodes have stopped deleting and compacting. */
    private void follow(NodeSpaceReader space, NodeSpace before) throws InterruptedException {
        NodeSpace last = before;
        for (int idlePolls = 0; idlePolls < IDLE_POLLS_MAX; idlePolls++) {
            Thread.sleep(POLL);
            NodeSpace now = space.read();
            if (now.liveBytes() < last.liveBytes() || now.usedBytes() < last.usedBytes()) {
                idlePolls = 0;
                print(progress(before, now));
            }
            last = now;
        }
        print("done: " + progress(before, last));
        if (last.fullCount() > 0) {
            print(
                    "Some nodes are still full. Delete more objects, old versions or incomplete"
                            + " multipart uploads and trim again, use a shorter --keep, or add"
                            + " capacity. 'cyxcloud status' shows if deletion is on hold.");
        }
    }

    private static String progress(NodeSpace before, NodeSpace now) {
        return String.format(
                Locale.ROOT,
                "%.1f MiB of shards deleted, %.1f MiB freed, %d of %d nodes full",
                Math.max(0, before.liveBytes() - now.liveBytes()) / MIB,
                Math.max(0, before.usedBytes() - now.usedBytes()) / MIB,
                now.fullCount(),
                now.heartbeats().size());
    }

    private static Duration duration(String text) {
        try {
            Duration keep = ConfigValue.duration(text);
            var _ = keep.toMillis();
            return keep;
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new OperatorException(
                    "--keep " + text + ": expected a duration such as 0s, 30m or 1d", e);
        }
    }

    private void print(String line) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(line);
        out.flush();
    }
}
