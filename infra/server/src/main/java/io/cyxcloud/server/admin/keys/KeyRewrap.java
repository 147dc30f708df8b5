package io.cyxcloud.server.admin.keys;

import static java.util.Objects.requireNonNull;

import io.cyxcloud.events.identity.IdentityCommand.RewrapSecret;
import io.cyxcloud.events.identity.IdentityReply.IdentityRejected;
import io.cyxcloud.events.object.Encryption.KmsEncryption;
import io.cyxcloud.events.object.ObjectCommand.RewrapKeys;
import io.cyxcloud.events.query.KeyUse;
import io.cyxcloud.events.query.KeyUseKind;
import io.cyxcloud.events.query.ObjectReply;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.ingest.crypto.KeyProvider;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.s3.auth.core.AccessKeys.StoredKey;
import io.cyxcloud.server.admin.identity.UserRegistry;
import io.cyxcloud.server.clusterfiles.ClusterFiles;
import io.cyxcloud.server.error.OperatorException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Moves existing object versions, secrets and backup files to the current versions of their keys.
 * Each change is one atomic command, so an interrupted run can simply be repeated.
 *
 * <p>Object data is not rewritten. Backup files are, because a recovery reads their keys from the
 * nodes. Blocking and not thread-safe.
 */
public final class KeyRewrap {
    /**
     * The numbers of changed items. Items that were deleted meanwhile are not counted.
     *
     * @param failureCount items that still need their old key version
     */
    public record Result(long versionCount, long secretCount, long fileCount, long failureCount) {}

    private static final int FAILURES_REPORTED_MAX = 20;
    private static final int VERSIONS_PER_REPORT = 100_000;

    private final KeyRing keys;
    private final Metadata metadata;
    private final UserRegistry users;
    private final ClusterFiles files;
    private final Consumer<String> report;
    private long versionCount;
    private long secretCount;
    private long fileCount;
    private long failureCount;

    /**
     * Prepares one run.
     *
     * @param report receives progress and the first failures, one line at a time
     */
    public KeyRewrap(
            KeyRing keys,
            Metadata metadata,
            UserRegistry users,
            ClusterFiles files,
            Consumer<String> report) {
        this.keys = keys;
        this.metadata = metadata;
        this.users = users;
        this.files = files;
        this.report = report;
    }

    /** Rewraps what the inventory finds, except for the history and incomplete uploads. */
    public Result run(KeyInventory inventory) throws IOException {
        inventory.secrets().forEach(this::rewrap);
        inventory.remoteSecrets().forEach(this::rewrap);
        inventory.scan(this::rewrap);
        return new Result(versionCount, secretCount, fileCount, failureCount);
    }

    private void rewrap(RemoteSecret secret) {
        try {
            secret.rewrap().accept(keys);
            secretCount++;
        } catch (IngestException | OperatorException e) {
            fail("the remote credentials of bucket " + secret.bucket(), e);
        }
    }

    private void rewrap(StoredKey key) {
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
            if (reply instanceof ObjectReply.ObjectAccepted
                    && ++versionCount % VERSIONS_PER_REPORT == 0) {
                report.accept("%,d object versions so far".formatted(versionCount));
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
            report.accept("cannot rewrap " + item + ": " + cause.getMessage());
        }
    }

    private static CommandId commandId() {
        return new CommandId(UUID.randomUUID());
    }
}
