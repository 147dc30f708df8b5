package io.cyxcloud.cli.objects;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.api.OutageWait;
import io.cyxcloud.admin.history.HistoryApi;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Trims the cluster's history window. */
@Command(
        name = "trim-history",
        description = "Discard history now, and free the space of deleted objects.",
        footer = {
            "Objects that were deleted or overwritten more than --keep ago can no longer be"
                    + " read as of an earlier time, or restored. This cannot be undone. Current"
                    + " objects, the versions in versioned buckets, locked versions and uploads in"
                    + " progress are not affected.",
            "History then accumulates again, up to history.window. Ctrl-C stops the progress"
                    + " display, not the trim.",
            "Examples:",
            "  cyxcloud trim-history --keep 1h",
            "  cyxcloud trim-history --keep 0s --yes"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class TrimHistoryCommand implements Callable<Integer> {
    private static final Duration POLL = Duration.ofSeconds(1);

    /** Longer than a disk needs to compact one segment, during which its usage does not fall. */
    private static final int IDLE_POLLS_MAX = 8;

    private static final double MIB = 1 << 20;

    @Spec private CommandSpec spec;
    @Mixin private AdminOptions admin;

    @Option(
            names = "--keep",
            paramLabel = "TIME",
            required = true,
            description = "Most recent history to keep, such as 0s, 30m or 1d.")
    private String keepText;

    @Option(
            names = "--by",
            paramLabel = "WHO",
            description = "Requester and reason, recorded in the log.")
    private @Nullable String by;

    @Option(names = "--yes", description = "Do not prompt for confirmation.")
    private boolean yes;

    @Option(names = "--no-wait", description = "Do not wait for the space to be freed.")
    private boolean noWait;

    @Override
    public Integer call() throws IOException, InterruptedException {
        HistoryApi.Trim request = new HistoryApi.Trim(keepText, by);
        var _ = request.duration();
        try (AdminClient client = admin.open("trim-history")) {
            // These fail before the prompt if metadata is unavailable or the caller is denied.
            var _ = client.call(HistoryApi.WINDOW, new HistoryApi.WindowRequest(null, null));
            HistoryApi.Space before = client.call(HistoryApi.SPACE, None.VALUE);
            String prompt =
                    "Objects deleted or overwritten more than %s ago will be lost for good, in all"
                                    .formatted(keepText)
                            + " buckets. Trim the history";
            if (!yes && !Terminal.confirm(prompt)) {
                throw new OperatorException("the history was not trimmed");
            }
            Terminal.print(
                    spec,
                    "history now starts at "
                            + Instant.ofEpochMilli(client.call(HistoryApi.TRIM, request).fromMs()));
            if (!noWait) {
                follow(client, before);
            }
        }
        return 0;
    }

    /** Prints progress until the disks have stopped deleting and compacting. */
    private void follow(AdminClient client, HistoryApi.Space before)
            throws IOException, InterruptedException {
        HistoryApi.Space last = before;
        var outage = new OutageWait(line -> Terminal.note(spec, line));
        for (int idlePolls = 0; idlePolls < IDLE_POLLS_MAX; idlePolls++) {
            Thread.sleep(POLL);
            HistoryApi.Space now = outage.retry(() -> client.call(HistoryApi.SPACE, None.VALUE));
            if (now.liveBytes() < last.liveBytes() || now.usedBytes() < last.usedBytes()) {
                idlePolls = 0;
                Terminal.print(spec, progress(before, now));
            }
            last = now;
        }
        Terminal.print(spec, "done: " + progress(before, last));
        if (last.fullDisks() > 0) {
            Terminal.print(
                    spec,
                    "Some disks are still full. Delete more objects, old versions or incomplete"
                            + " multipart uploads and trim again, use a shorter --keep, or add"
                            + " capacity. 'cyxcloud status' shows if deletion is on hold.");
        }
    }

    private static String progress(HistoryApi.Space before, HistoryApi.Space now) {
        return String.format(
                Locale.ROOT,
                "%.1f MiB of shards deleted, %.1f MiB freed, %d of %s full",
                Math.max(0, before.liveBytes() - now.liveBytes()) / MIB,
                Math.max(0, before.usedBytes() - now.usedBytes()) / MIB,
                now.fullDisks(),
                Plural.of(now.disks(), "disk"));
    }
}
