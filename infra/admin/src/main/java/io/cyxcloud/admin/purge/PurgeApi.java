package io.cyxcloud.admin.purge;

import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints for purges. A purged object is unreadable at once, and is then removed from the
 * disks.
 */
public final class PurgeApi {
    /**
     * Purges one version, or everything ever written under a key.
     *
     * @param by the requester and reason, which the log records with the caller's name
     * @param bypassGovernance needs {@code s3:BypassGovernanceRetention}
     * @param purgeNow needs the action of {@link #COMPLETE}
     */
    public record Request(
            String bucket,
            String key,
            @Nullable String versionId,
            @Nullable String by,
            boolean bypassGovernance,
            boolean purgeNow) {}

    /** A pending purge. A deleted bucket is named by its id. */
    public record Pending(long atMs, String bucket, String key, String requestedBy) {}

    /** The number of pending purges, and the oldest 100 of each object partition. */
    public record PendingList(long count, String waitingFor, List<Pending> oldest) {}

    /**
     * Identifies the purges and completion requests up to some moment. Without offsets, that is
     * now.
     */
    public record Ticket(List<Long> offsets, long purgeOffset) {
        public static final Ticket NOW = new Ticket(List.of(), 0);
    }

    public record Completion(Ticket ticket, boolean complete, String waitingFor) {}

    /** A metadata instance, or its machine. */
    public record Instance(String name) {}

    public static final Endpoint<Request, CopyReport> OBJECT =
            Endpoint.post(
                            "purgeObject",
                            "/purges/object",
                            "admin:PurgeObject",
                            Request.class,
                            CopyReport.class,
                            "Purge an object and its history, and return the copies that share its bytes. This cannot be undone.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<None, PendingList> LIST =
            Endpoint.get(
                    "listPurges",
                    "/purges",
                    "admin:ListPurges",
                    None.class,
                    PendingList.class,
                    "List the purges whose data may still be on a disk.");
    public static final Endpoint<Ticket, Completion> COMPLETION =
            Endpoint.get(
                    "getPurgeCompletion",
                    "/purges/completion",
                    "admin:ListPurges",
                    Ticket.class,
                    Completion.class,
                    "Return whether the pending purges are complete. Poll with the returned ticket to ignore later ones.");
    public static final Endpoint<None, CopyReport> COPIES =
            Endpoint.get(
                    "listPurgeCopies",
                    "/purges/copies",
                    "admin:ListPurges",
                    None.class,
                    CopyReport.class,
                    "List the copies that keep bytes of purged objects on the disks.");
    public static final Endpoint<None, None> COMPLETE =
            Endpoint.post(
                    "completePurges",
                    "/purges/complete",
                    "admin:CompletePurges",
                    None.class,
                    None.class,
                    "Start to complete all pending purges. This writes two checkpoints and truncates the log.");
    public static final Endpoint<Instance, None> FORGET =
            Endpoint.post(
                    "forgetInstance",
                    "/purges/forget",
                    "admin:ForgetInstance",
                    Instance.class,
                    None.class,
                    "Stop waiting for a metadata instance whose data directory has been destroyed. The name lost-writes deletes the shards of lost writes that a purge is waiting for.");

    private PurgeApi() {}
}
