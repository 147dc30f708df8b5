package io.cyxcloud.s3.policy.core;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The policy actions on buckets and objects: all those in AWS's service authorization reference for
 * S3, including the ones that no operation here requires. {@link OtherActions} has the rest.
 */
public enum Action {
    ABORT_MULTIPART_UPLOAD("AbortMultipartUpload", true),
    ALLOW_VENDED_LOG_DELIVERY_FOR_RESOURCE("AllowVendedLogDeliveryForResource", false),
    BYPASS_GOVERNANCE_RETENTION("BypassGovernanceRetention", true),
    CREATE_BUCKET("CreateBucket", false),
    CREATE_BUCKET_METADATA_TABLE_CONFIGURATION("CreateBucketMetadataTableConfiguration", false),
    DELETE_BUCKET("DeleteBucket", false),
    DELETE_BUCKET_METADATA_TABLE_CONFIGURATION("DeleteBucketMetadataTableConfiguration", false),
    DELETE_BUCKET_POLICY("DeleteBucketPolicy", false),
    DELETE_BUCKET_WEBSITE("DeleteBucketWebsite", false),
    DELETE_OBJECT("DeleteObject", true),
    DELETE_OBJECT_ANNOTATION("DeleteObjectAnnotation", true),
    DELETE_OBJECT_TAGGING("DeleteObjectTagging", true),
    DELETE_OBJECT_VERSION("DeleteObjectVersion", true),
    DELETE_OBJECT_VERSION_ANNOTATION("DeleteObjectVersionAnnotation", true),
    DELETE_OBJECT_VERSION_TAGGING("DeleteObjectVersionTagging", true),
    GET_ACCELERATE_CONFIGURATION("GetAccelerateConfiguration", false),
    GET_ANALYTICS_CONFIGURATION("GetAnalyticsConfiguration", false),
    GET_BUCKET_ABAC("GetBucketAbac", false),
    GET_BUCKET_ACL("GetBucketAcl", false),
    GET_BUCKET_CORS("GetBucketCORS", false),
    GET_BUCKET_DEFAULT_STORAGE_CLASS("GetBucketDefaultStorageClass", false),
    GET_BUCKET_LOCATION("GetBucketLocation", false),
    GET_BUCKET_LOGGING("GetBucketLogging", false),
    GET_BUCKET_METADATA_TABLE_CONFIGURATION("GetBucketMetadataTableConfiguration", false),
    GET_BUCKET_NOTIFICATION("GetBucketNotification", false),
    GET_BUCKET_OBJECT_LOCK_CONFIGURATION("GetBucketObjectLockConfiguration", false),
    GET_BUCKET_OWNERSHIP_CONTROLS("GetBucketOwnershipControls", false),
    GET_BUCKET_POLICY("GetBucketPolicy", false),
    GET_BUCKET_POLICY_STATUS("GetBucketPolicyStatus", false),
    GET_BUCKET_PUBLIC_ACCESS_BLOCK("GetBucketPublicAccessBlock", false),
    GET_BUCKET_REQUEST_PAYMENT("GetBucketRequestPayment", false),
    GET_BUCKET_TAGGING("GetBucketTagging", false),
    GET_BUCKET_VERSIONING("GetBucketVersioning", false),
    GET_BUCKET_WEBSITE("GetBucketWebsite", false),
    GET_ENCRYPTION_CONFIGURATION("GetEncryptionConfiguration", false),
    GET_INCOMPLETE_UPLOAD("GetIncompleteUpload", true),
    GET_INTELLIGENT_TIERING_CONFIGURATION("GetIntelligentTieringConfiguration", false),
    GET_INVENTORY_CONFIGURATION("GetInventoryConfiguration", false),
    GET_LIFECYCLE_CONFIGURATION("GetLifecycleConfiguration", false),
    GET_METRICS_CONFIGURATION("GetMetricsConfiguration", false),
    GET_OBJECT("GetObject", true),
    GET_OBJECT_ACL("GetObjectAcl", true),
    GET_OBJECT_ANNOTATION("GetObjectAnnotation", true),
    GET_OBJECT_ATTRIBUTES("GetObjectAttributes", true),
    GET_OBJECT_LEGAL_HOLD("GetObjectLegalHold", true),
    GET_OBJECT_RETENTION("GetObjectRetention", true),
    GET_OBJECT_TAGGING("GetObjectTagging", true),
    GET_OBJECT_TORRENT("GetObjectTorrent", true),
    GET_OBJECT_VERSION("GetObjectVersion", true),
    GET_OBJECT_VERSION_ACL("GetObjectVersionAcl", true),
    GET_OBJECT_VERSION_ANNOTATION("GetObjectVersionAnnotation", true),
    GET_OBJECT_VERSION_ANNOTATION_FOR_REPLICATION("GetObjectVersionAnnotationForReplication", true),
    GET_OBJECT_VERSION_ATTRIBUTES("GetObjectVersionAttributes", true),
    GET_OBJECT_VERSION_FOR_REPLICATION("GetObjectVersionForReplication", true),
    GET_OBJECT_VERSION_TAGGING("GetObjectVersionTagging", true),
    GET_OBJECT_VERSION_TORRENT("GetObjectVersionTorrent", true),
    GET_REPLICATION_CONFIGURATION("GetReplicationConfiguration", false),
    INITIATE_REPLICATION("InitiateReplication", true),
    /** One of MinIO's actions, like the next. */
    LISTEN_BUCKET_NOTIFICATION("ListenBucketNotification", false),
    LISTEN_NOTIFICATION("ListenNotification", false),
    LIST_ALL_MY_BUCKETS("ListAllMyBuckets", false),
    LIST_BUCKET("ListBucket", false),
    LIST_BUCKET_MULTIPART_UPLOADS("ListBucketMultipartUploads", false),
    LIST_BUCKET_VERSIONS("ListBucketVersions", false),
    LIST_MULTIPART_UPLOAD_PARTS("ListMultipartUploadParts", true),
    LIST_OBJECT_ANNOTATIONS("ListObjectAnnotations", true),
    LIST_OBJECT_VERSION_ANNOTATIONS("ListObjectVersionAnnotations", true),
    LIST_TAGS_FOR_RESOURCE("ListTagsForResource", false),
    OBJECT_OWNER_OVERRIDE_TO_BUCKET_OWNER("ObjectOwnerOverrideToBucketOwner", true),
    PAUSE_REPLICATION("PauseReplication", false),
    PUT_ACCELERATE_CONFIGURATION("PutAccelerateConfiguration", false),
    PUT_ANALYTICS_CONFIGURATION("PutAnalyticsConfiguration", false),
    PUT_BUCKET_ABAC("PutBucketAbac", false),
    PUT_BUCKET_ACL("PutBucketAcl", false),
    PUT_BUCKET_CORS("PutBucketCORS", false),
    PUT_BUCKET_DEFAULT_STORAGE_CLASS("PutBucketDefaultStorageClass", false),
    PUT_BUCKET_LOGGING("PutBucketLogging", false),
    PUT_BUCKET_NOTIFICATION("PutBucketNotification", false),
    PUT_BUCKET_OBJECT_LOCK_CONFIGURATION("PutBucketObjectLockConfiguration", false),
    PUT_BUCKET_OWNERSHIP_CONTROLS("PutBucketOwnershipControls", false),
    PUT_BUCKET_POLICY("PutBucketPolicy", false),
    PUT_BUCKET_PUBLIC_ACCESS_BLOCK("PutBucketPublicAccessBlock", false),
    PUT_BUCKET_REQUEST_PAYMENT("PutBucketRequestPayment", false),
    PUT_BUCKET_TAGGING("PutBucketTagging", false),
    PUT_BUCKET_VERSIONING("PutBucketVersioning", false),
    PUT_BUCKET_WEBSITE("PutBucketWebsite", false),
    PUT_ENCRYPTION_CONFIGURATION("PutEncryptionConfiguration", false),
    PUT_INTELLIGENT_TIERING_CONFIGURATION("PutIntelligentTieringConfiguration", false),
    PUT_INVENTORY_CONFIGURATION("PutInventoryConfiguration", false),
    PUT_LIFECYCLE_CONFIGURATION("PutLifecycleConfiguration", false),
    PUT_METRICS_CONFIGURATION("PutMetricsConfiguration", false),
    PUT_OBJECT("PutObject", true),
    PUT_OBJECT_ACL("PutObjectAcl", true),
    PUT_OBJECT_ANNOTATION("PutObjectAnnotation", true),
    PUT_OBJECT_LEGAL_HOLD("PutObjectLegalHold", true),
    PUT_OBJECT_RETENTION("PutObjectRetention", true),
    PUT_OBJECT_TAGGING("PutObjectTagging", true),
    PUT_OBJECT_VERSION_ACL("PutObjectVersionAcl", true),
    PUT_OBJECT_VERSION_ANNOTATION("PutObjectVersionAnnotation", true),
    PUT_OBJECT_VERSION_TAGGING("PutObjectVersionTagging", true),
    PUT_REPLICATION_CONFIGURATION("PutReplicationConfiguration", false),
    REPLICATE_DELETE("ReplicateDelete", true),
    REPLICATE_OBJECT("ReplicateObject", true),
    REPLICATE_OBJECT_ANNOTATION("ReplicateObjectAnnotation", true),
    REPLICATE_TAGS("ReplicateTags", true),
    RESTORE_OBJECT("RestoreObject", true),
    TAG_RESOURCE("TagResource", false),
    UNTAG_RESOURCE("UntagResource", false),
    UPDATE_BUCKET_METADATA_ANNOTATION_TABLE_CONFIGURATION(
            "UpdateBucketMetadataAnnotationTableConfiguration", false),
    UPDATE_BUCKET_METADATA_INVENTORY_TABLE_CONFIGURATION(
            "UpdateBucketMetadataInventoryTableConfiguration", false),
    UPDATE_BUCKET_METADATA_JOURNAL_TABLE_CONFIGURATION(
            "UpdateBucketMetadataJournalTableConfiguration", false),
    UPDATE_OBJECT_ENCRYPTION("UpdateObjectEncryption", true),
    /** Reading an object as of a past time. */
    GET_OBJECT_AS_OF(Action.EXTENSION, "GetObjectAsOf", true),
    /** Listing a bucket as of a past time. */
    LIST_BUCKET_AS_OF(Action.EXTENSION, "ListBucketAsOf", false),
    /** Writing a version with the time and ETag that it has in another store. */
    IMPORT_OBJECT(Action.EXTENSION, "ImportObject", true);

    /** The prefix of actions that S3 does not have. No {@code s3:} wildcard matches them. */
    static final String EXTENSION = "cyx:";

    private final String policyName;
    private final String lowerCase;
    private final boolean onObject;

    Action(String name, boolean onObject) {
        this("s3:", name, onObject);
    }

    Action(String service, String name, boolean onObject) {
        this.policyName = service + name;
        this.lowerCase = service + name.toLowerCase(Locale.ROOT);
        this.onObject = onObject;
    }

    /** Returns whether the action's resource is an object rather than a bucket. */
    public boolean onObject() {
        return onObject;
    }

    /**
     * Returns whether a bucket policy cannot grant this action, because a caller could use it to
     * escalate privileges.
     */
    public boolean isOwnerOnly() {
        return this == PUT_BUCKET_POLICY
                || this == GET_BUCKET_POLICY
                || this == DELETE_BUCKET_POLICY;
    }

    /** Returns whether the action permits an as-of read. */
    public boolean readsHistory() {
        return this == GET_OBJECT_AS_OF || this == LIST_BUCKET_AS_OF;
    }

    /** Returns the action with this name, such as {@code s3:GetObject}, in any case. */
    public static Optional<Action> named(String name) {
        return Arrays.stream(values())
                .filter(action -> action.lowerCase.equalsIgnoreCase(name))
                .findFirst();
    }

    /** Returns the name used in policies, such as {@code s3:GetObject}. */
    public String policyName() {
        return policyName;
    }

    /** Returns the name used in policies, in lower case. */
    String text() {
        return lowerCase;
    }
}
