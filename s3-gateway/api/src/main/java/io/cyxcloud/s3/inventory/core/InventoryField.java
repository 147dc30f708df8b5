package io.cyxcloud.s3.inventory.core;

import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.EventHold;
import io.cyxcloud.events.value.LockMode;
import io.cyxcloud.events.value.ReplicationStatus;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.S3Error;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The optional columns of an inventory report, in S3's order. */
enum InventoryField {
    SIZE("Size", (e, _) -> e.deleteMarker() ? "" : Long.toString(e.sizeBytes())),
    LAST_MODIFIED_DATE("LastModifiedDate", (e, _) -> IsoTime.formatSeconds(e.modifiedMs())),
    ETAG("ETag", (e, _) -> e.etag()),
    STORAGE_CLASS("StorageClass", (e, _) -> e.storageClass()),
    IS_MULTIPART_UPLOADED(
            "IsMultipartUploaded",
            (e, _) -> e.deleteMarker() ? "" : Boolean.toString(e.etag().contains("-"))),
    REPLICATION_STATUS(
            "ReplicationStatus",
            true,
            (e, _) ->
                    e.replication() == null
                                    || e.replication().status() == ReplicationStatus.EXCLUDED
                            ? ""
                            : e.replication().status().name()),
    ENCRYPTION_STATUS("EncryptionStatus", version -> encryption(version.attributes().encryption())),
    OBJECT_LOCK_RETAIN_UNTIL_DATE(
            "ObjectLockRetainUntilDate",
            version ->
                    version.attributes().retention() == null
                            ? ""
                            : IsoTime.format(version.attributes().retention().untilMs())),
    OBJECT_LOCK_MODE("ObjectLockMode", version -> mode(version.attributes().retention())),
    OBJECT_LOCK_LEGAL_HOLD_STATUS(
            "ObjectLockLegalHoldStatus",
            version -> version.attributes().legalHold() ? "On" : "Off"),
    OBJECT_LOCK_EVENT_HOLD_STATUS(
            "ObjectLockEventHoldStatus", version -> eventHold(version.attributes().retention())),
    /** In days. */
    OBJECT_LOCK_EVENT_HOLD_DURATION(
            "ObjectLockEventHoldDuration", version -> holdDays(version.attributes().retention())),
    /** Always empty: there are no access tiers. */
    INTELLIGENT_TIERING_ACCESS_TIER("IntelligentTieringAccessTier", (_, _) -> ""),
    BUCKET_KEY_STATUS(
            "BucketKeyStatus",
            version ->
                    version.attributes().encryption() instanceof Encryption.KmsEncryption named
                                    && named.bucketKey()
                            ? "ENABLED"
                            : "DISABLED"),
    CHECKSUM_ALGORITHM(
            "ChecksumAlgorithm",
            version -> String.join(" ", new TreeSet<>(version.checksums().keySet()))),
    OBJECT_OWNER("ObjectOwner", (e, bucketOwner) -> e.owner() == null ? bucketOwner : e.owner());

    private final String text;
    private final boolean requiresLookup;

    @SuppressWarnings("ImmutableEnumChecker") // the functions above have no state
    private final BiFunction<InventoryEntry, String, String> value;

    InventoryField(String text, BiFunction<InventoryEntry, String, String> value) {
        this(text, false, value);
    }

    InventoryField(
            String text, boolean requiresLookup, BiFunction<InventoryEntry, String, String> value) {
        this.text = text;
        this.requiresLookup = requiresLookup;
        this.value = value;
    }

    /** Creates a field whose value is not available from listings. */
    InventoryField(String text, Function<ObjectVersion, String> value) {
        this.text = text;
        this.requiresLookup = true;
        this.value = (e, _) -> e.version() == null ? "" : value.apply(e.version());
    }

    /**
     * Returns the field with this name.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception NotImplemented for an unsupported S3 field;
     *     MalformedXML for an unknown name
     */
    static InventoryField parse(String text) {
        for (InventoryField field : values()) {
            if (field.text.equals(text)) {
                return field;
            }
        }
        throw text.equals("ObjectAccessControlList") || text.equals("LifecycleExpirationDate")
                ? S3Error.NOT_IMPLEMENTED.failure(
                        "The inventory field " + text + " is not supported.")
                : S3Error.MALFORMED_XML.failure();
    }

    /** Returns the name used in configurations and manifests. */
    String text() {
        return text;
    }

    /**
     * Returns whether the value is missing from listings, so that each object must be looked up.
     */
    boolean needsLookup() {
        return requiresLookup;
    }

    /**
     * Returns the entry's value, or an empty string if it has none.
     *
     * @param bucketOwner the owner to report for objects that have no other owner
     */
    String value(InventoryEntry entry, String bucketOwner) {
        return value.apply(entry, bucketOwner);
    }

    private static String mode(@Nullable Retention retention) {
        if (retention == null) {
            return "";
        }
        return retention.mode() == LockMode.GOVERNANCE ? "Governance" : "Compliance";
    }

    private static String eventHold(@Nullable Retention retention) {
        return retention == null || retention.eventHold() == EventHold.NONE
                ? ""
                : retention.eventHold().name();
    }

    private static String holdDays(@Nullable Retention retention) {
        return retention == null || retention.holdDuration() == null
                ? ""
                : Integer.toString(retention.holdDuration().nominalDays());
    }

    private static String encryption(@Nullable Encryption encryption) {
        return switch (encryption) {
            case null -> "SSE-S3";
            case Encryption.CustomerKeyEncryption _ -> "SSE-C";
            case Encryption.KmsEncryption _ -> "SSE-KMS";
        };
    }
}
