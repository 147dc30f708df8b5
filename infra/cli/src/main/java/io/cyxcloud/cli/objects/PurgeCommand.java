package io.cyxcloud.cli.objects;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.purge.CopyReport;
import io.cyxcloud.admin.purge.PurgeApi;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.json.EventJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Permanently purges an object, including its history. */
@Command(
        name = "purge",
        description = "Delete an object for good, including its history.",
        footer = {
            "Without --version-id, purges everything ever written under the key: all versions, and"
                    + " overwritten or deleted data that is still in the history. It is unreadable at once, and gone from all disks within history.purgeDeadline. 'object history' shows who purged the object and when.",
            "A copy under another key stays readable. If it shares the purged bytes, the command names it, and those bytes stay on the disks until it is purged too.",
            "Fails if a version has a legal hold or compliance-mode retention.",
            "Examples:",
            "  cyxcloud object purge people 4711/passport.pdf",
            "  cyxcloud object purge people 4711/passport.pdf --by 'privacy desk, case 92' --yes",
            "  cyxcloud object purge people 4711/passport.pdf --now --wait"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class PurgeCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private AdminOptions admin;

    @Parameters(paramLabel = "BUCKET", description = "Bucket name.")
    private String bucket;

    @Parameters(paramLabel = "KEY", description = "Object key.")
    private String key;

    @Option(
            names = {"--version-id", "--version"},
            paramLabel = "ID",
            description =
                    "Purge only this version (existing or deleted), as listed by 'object history'."
                            + " Default: all versions.")
    private @Nullable String version;

    @Option(
            names = "--by",
            paramLabel = "WHO",
            description = "Requester and reason, recorded in the log with your name.")
    private @Nullable String by;

    @Option(
            names = "--bypass-governance",
            description = "Purge even if a version has governance-mode retention.")
    private boolean bypassGovernance;

    @Option(
            names = "--now",
            description = "Purge the disks now, instead of together with later purges.")
    private boolean now;

    @Option(
            names = "--wait",
            description =
                    "Return when no disk holds the object, except for bytes that a copy shares.")
    private boolean waits;

    @Mixin private PurgeWait waiting;

    @Option(names = "--yes", description = "Do not prompt for confirmation.")
    private boolean yes;

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    private record Purged(
            String bucket,
            String key,
            @Nullable String versionId,
            boolean complete,
            List<CopyReport.Copy> copies,
            List<String> relatives,
            List<String> deletedHolders,
            List<String> alsoPurged) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        String target =
                (version == null ? "everything" : "version " + version)
                        + " of %s in %s".formatted(key, bucket);
        try (AdminClient client = admin.open("object")) {
            if (waits) {
                // A caller who may not follow purges must learn that before anything is purged.
                var _ = client.call(PurgeApi.COMPLETION, PurgeApi.Ticket.NOW);
            }
            if (!yes && !Terminal.confirm("This cannot be undone. Purge " + target)) {
                throw new OperatorException("nothing was purged");
            }
            CopyReport copies =
                    client.call(
                            PurgeApi.OBJECT,
                            new PurgeApi.Request(bucket, key, version, by, bypassGovernance, now));
            int status = 0;
            if (waits) {
                status = waiting.await(client, spec.commandLine().getErr());
                // The copies may have changed during the wait.
                copies = copies.withCopiesOf(client.call(PurgeApi.COPIES, None.VALUE), bucket, key);
            }
            print(target, waits && status == 0, copies);
            return status;
        }
    }

    private void print(String target, boolean isPurged, CopyReport report) {
        PrintWriter out = spec.commandLine().getOut();
        boolean isShared = !report.copies().isEmpty();
        boolean isHeld = !report.deletedHolders().isEmpty();
        if (json) {
            out.println(
                    EventJson.render(
                            new Purged(
                                    bucket,
                                    key,
                                    version,
                                    isPurged && !isShared && !isHeld,
                                    report.copies(),
                                    report.relatives(),
                                    report.deletedHolders(),
                                    report.alsoPurged())));
        } else if (isShared) {
            out.println("purged " + target + ", but copies share its bytes");
        } else if (isHeld) {
            out.println("purged " + target + ", but a deleted bucket may still hold it");
        } else {
            out.println(
                    "purged "
                            + target
                            + (isPurged
                                    ? "; no disk holds it any more"
                                    : "; 'cyxcloud purges --wait' returns when no disk holds it"));
        }
        if (!json) {
            report.lines().forEach(out::println);
        }
        out.flush();
    }
}
