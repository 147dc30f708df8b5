package io.cyxcloud.admin.keys;

import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.ingest.keys.KeySet;
import java.util.List;

/**
 * The endpoints for encryption keys. They never return key material. Unless the key file is
 * replicated, a console changes only its own copy, and requires {@code thisCopyOnly} as an
 * acknowledgment.
 */
public final class KeyApi {
    public record Key(String name, int versionCount, long fromMs, boolean enabled) {
        /** Describes all keys of a set. */
        public static List<Key> allOf(KeySet keys) {
            return keys.summaries().stream()
                    .map(key ->
                            new Key(key.name(), key.versionCount(), key.fromMs(), key.enabled()))
                    .toList();
        }
    }

    /** The keys, and whether a change reaches every machine. */
    public record Keys(List<Key> keys, boolean replicated) {}

    public record KeyName(String name, boolean thisCopyOnly) {}

    public record Rotation(String name, long delayMs, boolean thisCopyOnly) {}

    public record Rotated(long fromMs) {}

    public record Destruction(List<String> versions, boolean thisCopyOnly) {}

    public record Version(String name, String id, long fromMs, long untilMs) {}

    public record Use(Version version, KeyNeeds needs) {}

    public record Uses(List<Use> uses) {}

    /** The lines of a report, and the number of items that failed. */
    public record KeyReport(List<String> lines, long failureCount) {}

    public static final Endpoint<None, Keys> LIST =
            Endpoint.get(
                    "listEncryptionKeys",
                    "/encryption-keys",
                    "admin:ListEncryptionKeys",
                    None.class,
                    Keys.class,
                    "List the encryption keys.");

    public static final Endpoint<KeyName, None> CREATE =
            Endpoint.post(
                    "createEncryptionKey",
                    "/encryption-keys/create",
                    "admin:CreateEncryptionKey",
                    KeyName.class,
                    None.class,
                    "Create a named key.");

    public static final Endpoint<Rotation, Rotated> ROTATE =
            Endpoint.post(
                    "rotateEncryptionKey",
                    "/encryption-keys/rotate",
                    "admin:RotateEncryptionKey",
                    Rotation.class,
                    Rotated.class,
                    "Add a version to a key.");

    public static final Endpoint<KeyName, None> ENABLE =
            Endpoint.post(
                    "enableEncryptionKey",
                    "/encryption-keys/enable",
                    "admin:EnableEncryptionKey",
                    KeyName.class,
                    None.class,
                    "Enable a key.");

    public static final Endpoint<KeyName, None> DISABLE =
            Endpoint.post(
                    "disableEncryptionKey",
                    "/encryption-keys/disable",
                    "admin:DisableEncryptionKey",
                    KeyName.class,
                    None.class,
                    "Disable a key, which makes its objects unreadable.");

    public static final Endpoint<None, JobApi.Job> REWRAP =
            Endpoint.post(
                    "rewrapEncryptionKey",
                    "/encryption-keys/rewrap",
                    "admin:RewrapEncryptionKey",
                    None.class,
                    JobApi.Job.class,
                    "Start a job that moves everything to the current key versions.");

    public static final Endpoint<Destruction, JobApi.Job> DESTROY =
            Endpoint.post(
                    "destroyEncryptionKey",
                    "/encryption-keys/destroy",
                    "admin:DestroyEncryptionKey",
                    Destruction.class,
                    JobApi.Job.class,
                    "Start a job that destroys retired versions, if nothing needs them.");

    public static final Endpoint<None, JobApi.Job> USES =
            Endpoint.post(
                    "scanEncryptionKeyUses",
                    "/encryption-keys/uses",
                    "admin:ScanEncryptionKeyUses",
                    None.class,
                    JobApi.Job.class,
                    "Start a job that counts what needs each retired version.");

    private KeyApi() {}
}
