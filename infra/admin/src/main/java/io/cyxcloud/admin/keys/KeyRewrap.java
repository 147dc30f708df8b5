package io.cyxcloud.admin.keys;

import static java.util.Objects.requireNonNull;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.identity.UserRegistry;
import io.cyxcloud.backup.files.ClusterFiles;
import io.cyxcloud.events.identity.IdentityCommand.RewrapSecret;
import io.cyxcloud.events.identity.IdentityReply.IdentityRejected;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.object.Encryption.KmsEncryption;
import io.cyxcloud.events.object.ObjectCommand.RewrapKeys;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.ingest.crypto.KeyProvider;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.jobs.engine.JobRun;
import io.cyxcloud.jobs.engine.JobSecrets;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.jobs.engine.JobWork;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.KeyUse;
import io.cyxcloud.placement.api.query.KeyUseKind;
import io.cyxcloud.placement.api.query.MetadataResponse.KeyUsesResponse;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.auth.core.AccessKeys.StoredKey;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Moves existing object versions, secrets and backup files to the current versions of their keys.
 * Each change is one atomic command, so an interrupted run can simply be repeated.
 *
 * <p>Object data is not rewritten. Backup files are, because a recovery reads their keys from the
 * disks. It leaves out the history and incomplete uploads.
 */
public final class KeyRewrap implements JobWork {
    /** The job's parameters: the ids of the retired key versions. */
    public record Plan(List<String> versions) {}

    /**
     * The job's cursor. Items that were deleted meanwhile are not counted.
     *
     * @param partition the object partition to scan; -1 for the secrets, which come first
     * @param after the position in that partition, in hexadecimal
     * @param count the number of changed object versions
     * @param failureCount items that still need their old key version
     * @param lines the first failures
     */
    public record Position(
            int partition,
            String after,
            long count,
            long secretCount,
            long fileCount,
            long failureCount,
            List<String> lines)
            implements JobWork.Cursor {
        @Override
        public String summary() {
            return "rewrapped %s, %s and %s; %,d failed"
                    .formatted(
                            Plural.of(count, "object version"),
                            Plural.of(secretCount, "secret"),
                            Plural.of(fileCount, "backup file"),
                            failureCount);
        }
    }

    private static final int FAILURES_REPORTED_MAX = 20;

    private final AdminCluster cluster;
    private final JobRun run;
    private final List<String> versions;
    private final KeyRing keys;
    private final Metadata metadata;
    private final ClusterFiles files;
    private final List<String> failures;
    private volatile Position at;
    private long versionCount;
    private long secretCount;
    private long fileCount;
    private long failureCount;

    /**
     * Prepares a run. Throws {@link OperatorException} if the worker has another key file than the
     * caller.
     */
    public KeyRewrap(AdminCluster cluster, JobRun run) throws IOException, InterruptedException {
        this.cluster = cluster;
        this.run = run;
        this.versions = run.parameters(Plan.class).versions();
        if (!RetiredKeys.ids(cluster.config()).containsAll(versions)) {
            throw new OperatorException(
                    "the worker's key file has other retired versions; give it the current file, and rewrap again");
        }
        this.at =
                JobStore.cursor(run.job(), Position.class)
                        .orElse(new Position(-1, "", 0, 0, 0, 0, List.of()));
        this.versionCount = at.count();
        this.secretCount = at.secretCount();
        this.fileCount = at.fileCount();
        this.failureCount = at.failureCount();
        this.failures = new ArrayList<>(at.lines());
        this.keys = cluster.context().keys(cluster.config());
        this.metadata = run.metadata();
        this.files = ClusterFiles.open(cluster.config(), cluster.context(), metadata);
    }

    @Override
    public Optional<Duration> step() throws IOException, InterruptedException {
        int partition = at.partition();
        if (versions.isEmpty() || !metadata.hasObjectPartition(partition)) {
            return Optional.empty();
        }
        String next = "";
        if (partition < 0) {
            var inventory = new KeyInventory(cluster.context().kafka(), metadata, versions);
            try (UserRegistry users = UserRegistry.connect(cluster.config())) {
                inventory.secrets().forEach(key -> rewrap(users, key));
            }
            inventory.jobs().forEach(this::rewrap);
        } else {
            KeyUsesResponse page = metadata.keyUses(partition, versions, Bytes.ofHex(at.after()));
            for (List<KeyUse> rest = page.uses(); !rest.isEmpty(); ) {
                int count = run.limit().budget(rest.size());
                run.limit().acquire(count);
                rewrap(rest.subList(0, count));
                rest = rest.subList(count, rest.size());
            }
            next = page.next().toHex();
        }
        at =
                new Position(
                        next.isEmpty() ? partition + 1 : partition,
                        next,
                        versionCount,
                        secretCount,
                        fileCount,
                        failureCount,
                        List.copyOf(failures));
        return Optional.of(Duration.ZERO);
    }

    @Override
    public Position cursor() {
        return at;
    }

    @Override
    public void close() {
        files.close();
    }

    private void rewrap(JobRow job) {
        try {
            var _ = new JobStore(metadata).update(job.id(), new JobSecrets(keys)::rewrap);
            secretCount++;
        } catch (IngestException | OperatorException e) {
            fail("the credentials of job " + job.id(), e);
        }
    }

    private void rewrap(UserRegistry users, StoredKey key) {
        run.requireLease();
        try {
            var command =
                    new RewrapSecret(commandId(), key.accessKey(), keys.rewrap(key.secret().key()));
            if (!(users.execute(command) instanceof IdentityRejected)) {
                secretCount++;
            }
        } catch (IngestException e) {
            fail("access key " + key.accessKey(), e);
        }
    }

    private void rewrap(List<KeyUse> page) throws IOException {
        List<RewrapKeys> commands = new ArrayList<>();
        for (KeyUse use : page) {
            try {
                if (use.kind() == KeyUseKind.VERSION && use.bucket().equals(SystemBucket.ID)) {
                    fileCount += files.rewrite(use.key()) ? 1 : 0;
                } else if (use.kind() == KeyUseKind.VERSION) {
                    commands.add(command(use));
                }
            } catch (IngestException | OperatorException e) {
                fail(use.key() + " in bucket " + use.bucket(), e);
            }
        }
        // A rejection means that the version was deleted or encrypted anew meanwhile.
        for (ObjectReply reply : metadata.rewrap(commands)) {
            if (reply instanceof ObjectReply.ObjectAccepted) {
                versionCount++;
            }
        }
    }

    private RewrapKeys command(KeyUse use) {
        KeyProvider provider =
                use.encryption() instanceof KmsEncryption named
                        ? keys.named(named.name(), named.context())
                        : keys;
        return new RewrapKeys(
                commandId(),
                use.bucket(),
                use.key(),
                requireNonNull(use.version()),
                use.keys().stream().map(provider::rewrap).toList(),
                use.encryption());
    }

    private void fail(String item, RuntimeException cause) {
        if (++failureCount <= FAILURES_REPORTED_MAX) {
            failures.add("cannot rewrap " + item + ": " + cause.getMessage());
        }
    }

    private static CommandId commandId() {
        return new CommandId(UUID.randomUUID());
    }
}
