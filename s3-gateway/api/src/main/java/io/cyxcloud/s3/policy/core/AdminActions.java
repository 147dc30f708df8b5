package io.cyxcloud.s3.policy.core;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** The actions of the admin API. Thread-safe. */
public final class AdminActions {
    /** Extends an Allow whose bucket name has a wildcard to the buckets of other accounts. */
    public static final String ACCESS_ALL_ACCOUNTS = "admin:AccessAllAccounts";

    /** Is needed in addition to create a tenant, which has rights without any policy. */
    public static final String CREATE_TENANT = "admin:CreateTenant";

    /**
     * The actions that show the keys of every bucket, whatever its policy. They also need {@link
     * #ACCESS_ALL_ACCOUNTS}.
     */
    public static final Set<String> ON_ALL_ACCOUNTS =
            Set.of("admin:ListEvents", "admin:ListPurges", "admin:SetNotificationTarget");

    private static final String PREFIX = "admin:";
    private static final String NAMES =
            """
            AccessAllAccounts CreateTenant FinalizeUpgrade ListOwnPermissions
            CancelJob CompletePurges CreateCheckpoint CreateEncryptionKey CreateJoinToken
            CreateShareLink CreateSnapshot DeleteSnapshot DestroyEncryptionKey DisableEncryptionKey
            DrainDisk DrainMachine EnableEncryptionKey ForgetInstance ForkBucket GetBucketUsage
            GetHistory GetObjectLayout GetStatus ListEncryptionKeys ListEvents ListJobs
            ListMigrations ListNotificationTargets ListObjectEvents ListPolicyTemplates ListPurges
            ListReplication ListSnapshots LockSnapshot ManageAllJobs ManageOwnKeys PurgeObject
            RemoveDisk RemoveMachine ReplaceDisk RestoreHistory RewrapEncryptionKey
            RotateEncryptionKey ScanEncryptionKeyUses SetBucketQuota SetNotificationTarget
            SetMaintenance SetRebalance SetReplicationTarget SetUserQuota StartMigration TrimHistory
            UpdateJob UpdateMigration UpdateReplication ValidatePolicy
            """;

    /** All actions, with their prefix. A test compares them with the API's routes. */
    public static final List<String> ALL =
            Pattern.compile("\\s+").splitAsStream(NAMES).map(PREFIX::concat).toList();

    private AdminActions() {}

    /** Returns whether a pattern has the admin API's prefix, but matches none of its actions. */
    public static boolean isUnknown(String pattern) {
        Glob glob = new Glob(pattern.toLowerCase(Locale.ROOT));
        return glob.pattern().startsWith(PREFIX)
                && ALL.stream().noneMatch(action -> glob.matches(action.toLowerCase(Locale.ROOT)));
    }
}
