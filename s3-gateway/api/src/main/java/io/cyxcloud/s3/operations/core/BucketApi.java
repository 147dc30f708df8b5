package io.cyxcloud.s3.operations.core;

import static io.cyxcloud.s3.operations.core.ApiOperation.implemented;
import static io.cyxcloud.s3.operations.core.CommonMembers.ACL;
import static io.cyxcloud.s3.operations.core.CommonMembers.ACL_HEADERS;
import static io.cyxcloud.s3.operations.core.CommonMembers.AS_OF;
import static io.cyxcloud.s3.operations.core.CommonMembers.CHECKED_BODY;
import static io.cyxcloud.s3.operations.core.CommonMembers.OWNER;
import static io.cyxcloud.s3.operations.core.CommonMembers.TAGGING;
import static io.cyxcloud.s3.operations.core.CommonMembers.TAGS;
import static io.cyxcloud.s3.operations.core.CommonMembers.WRITE;
import static io.cyxcloud.s3.operations.core.Members.NONE;

import io.cyxcloud.s3.protocol.core.Operation;
import java.util.List;

/** The implemented operations on the service and on buckets. */
final class BucketApi {
    private static final String DIRECTORY_REASON = "Only general purpose buckets exist.";

    private static final Members CREATE =
            CHECKED_BODY
                    .and(ACL_HEADERS)
                    .implemented("x-amz-object-ownership")
                    .ignored("x-minio-force-create", "An existing bucket is never changed.")
                    .flags("x-amz-bucket-object-lock-enabled")
                    .implementedAs("x-amz-bucket-namespace", "account-regional", "global")
                    .document("CreateBucketConfiguration(LocationConstraint Tags(" + TAGS + "))")
                    .rejected(
                            "/CreateBucketConfiguration/Location /CreateBucketConfiguration/Bucket",
                            DIRECTORY_REASON);

    private static final Members PROBE =
            NONE.ignored(
                    "x-cyx-as-of ?asOf",
                    "Clients that add it to every request call this first to find the bucket.");

    private static final Members LISTING =
            OWNER.implemented("?delimiter ?encoding-type ?prefix")
                    .flags("?metadata")
                    .implementedAs("x-amz-optional-object-attributes", "RestoreStatus");

    private static final Members OBJECT_LISTING =
            LISTING.and(AS_OF).implemented("?max-keys x-cyx-stale-ok");

    static final List<ApiOperation> OPERATIONS =
            List.of(
                    implemented(
                            "ListBuckets",
                            "GET /",
                            Operation.LIST_BUCKETS,
                            PROBE.implemented(
                                            "?bucket-region ?continuation-token ?max-buckets"
                                                    + " ?prefix")
                                    .rejected("?max-directory-buckets", DIRECTORY_REASON)),
                    implemented("CreateBucket", "PUT /b", Operation.CREATE_BUCKET, CREATE)
                            .remarks(
                                    "with an ACL, ownership and tags; repeating it succeeds only"
                                            + " with the same settings"),
                    implemented("HeadBucket", "HEAD /b", Operation.HEAD_BUCKET, OWNER.and(PROBE)),
                    implemented(
                                    "DeleteBucket",
                                    "DELETE /b",
                                    Operation.DELETE_BUCKET,
                                    OWNER.ignored(
                                            "x-minio-force-delete",
                                            "A bucket with objects still returns `BucketNotEmpty`."))
                            .remarks("aborts incomplete multipart uploads"),
                    implemented(
                                    "GetBucketLocation",
                                    "GET /b?location",
                                    Operation.GET_BUCKET_LOCATION,
                                    OWNER.and(PROBE))
                            .remarks("the region that the bucket was created in"),
                    implemented(
                                    "ListObjects",
                                    "GET /b",
                                    Operation.LIST_OBJECTS,
                                    OBJECT_LISTING
                                            .implemented("?marker")
                                            .ignoredIf(
                                                    "?list-type",
                                                    "Only versions 1 and 2 exist.",
                                                    "1"))
                            .remarks("supports `x-cyx-as-of`"),
                    implemented(
                                    "ListObjectsV2",
                                    "GET /b?list-type=2",
                                    Operation.LIST_OBJECTS_V2,
                                    OBJECT_LISTING
                                            .implemented("?continuation-token ?start-after")
                                            .flags("?fetch-owner"))
                            .remarks("supports `x-cyx-as-of`"),
                    implemented(
                            "ListObjectVersions",
                            "GET /b?versions",
                            Operation.LIST_OBJECT_VERSIONS,
                            LISTING.implemented("?key-marker ?max-keys ?version-id-marker")),
                    implemented(
                            "ListMultipartUploads",
                            "GET /b?uploads",
                            Operation.LIST_MULTIPART_UPLOADS,
                            OWNER.implemented("?delimiter ?encoding-type ?prefix")
                                    .implemented("?key-marker ?max-uploads ?upload-id-marker")),
                    get("GetBucketVersioning", "versioning", Operation.BUCKET_VERSIONING),
                    put(
                            "PutBucketVersioning",
                            "versioning",
                            Operation.BUCKET_VERSIONING,
                            BucketDocuments.VERSIONING),
                    get("GetBucketTagging", "tagging", Operation.BUCKET_TAGGING),
                    put("PutBucketTagging", "tagging", Operation.BUCKET_TAGGING, TAGGING),
                    delete("DeleteBucketTagging", "tagging", Operation.BUCKET_TAGGING),
                    get("GetBucketCors", "cors", Operation.BUCKET_CORS),
                    put("PutBucketCors", "cors", Operation.BUCKET_CORS, BucketDocuments.CORS),
                    delete("DeleteBucketCors", "cors", Operation.BUCKET_CORS),
                    get(
                            "GetBucketDefaultStorageClass",
                            "default-storage-class",
                            Operation.BUCKET_DEFAULT_STORAGE_CLASS),
                    put(
                                    "PutBucketDefaultStorageClass",
                                    "default-storage-class",
                                    Operation.BUCKET_DEFAULT_STORAGE_CLASS,
                                    WRITE.document(
                                            "DefaultStorageClassConfiguration(DefaultStorageClass)"))
                            .remarks("any class that PutObject accepts"),
                    get("GetBucketLifecycleConfiguration", "lifecycle", Operation.BUCKET_LIFECYCLE),
                    put(
                                    "PutBucketLifecycleConfiguration",
                                    "lifecycle",
                                    Operation.BUCKET_LIFECYCLE,
                                    BucketDocuments.LIFECYCLE)
                            .remarks("expirations, transitions and aborts of uploads"),
                    delete("DeleteBucketLifecycle", "lifecycle", Operation.BUCKET_LIFECYCLE)
                            .remarks("nothing expires after the response"),
                    get("GetBucketEncryption", "encryption", Operation.BUCKET_ENCRYPTION)
                            .remarks("`AES256` until it is set"),
                    put(
                                    "PutBucketEncryption",
                                    "encryption",
                                    Operation.BUCKET_ENCRYPTION,
                                    BucketDocuments.ENCRYPTION)
                            .remarks("`AES256` or `aws:kms`, not `aws:kms:dsse`"),
                    delete("DeleteBucketEncryption", "encryption", Operation.BUCKET_ENCRYPTION)
                            .remarks("reverts to `AES256`"),
                    get(
                            "GetObjectLockConfiguration",
                            "object-lock",
                            Operation.OBJECT_LOCK_CONFIGURATION),
                    put(
                            "PutObjectLockConfiguration",
                            "object-lock",
                            Operation.OBJECT_LOCK_CONFIGURATION,
                            BucketDocuments.OBJECT_LOCK),
                    get("GetPublicAccessBlock", "publicAccessBlock", Operation.PUBLIC_ACCESS_BLOCK),
                    put(
                            "PutPublicAccessBlock",
                            "publicAccessBlock",
                            Operation.PUBLIC_ACCESS_BLOCK,
                            BucketDocuments.PUBLIC_ACCESS_BLOCK),
                    delete(
                            "DeletePublicAccessBlock",
                            "publicAccessBlock",
                            Operation.PUBLIC_ACCESS_BLOCK),
                    get(
                            "GetBucketOwnershipControls",
                            "ownershipControls",
                            Operation.OWNERSHIP_CONTROLS),
                    put(
                            "PutBucketOwnershipControls",
                            "ownershipControls",
                            Operation.OWNERSHIP_CONTROLS,
                            WRITE.document("OwnershipControls(Rule(ObjectOwnership))")),
                    delete(
                                    "DeleteBucketOwnershipControls",
                                    "ownershipControls",
                                    Operation.OWNERSHIP_CONTROLS)
                            .remarks("reverts to `BucketOwnerEnforced`"),
                    get("GetBucketAcl", "acl", Operation.GET_BUCKET_ACL),
                    put("PutBucketAcl", "acl", Operation.PUT_BUCKET_ACL, ACL),
                    get("GetBucketPolicy", "policy", Operation.BUCKET_POLICY),
                    put(
                            "PutBucketPolicy",
                            "policy",
                            Operation.BUCKET_POLICY,
                            WRITE.ignored(
                                    "x-amz-confirm-remove-self-bucket-access",
                                    "A bucket policy cannot stop the owner from replacing it.")),
                    delete("DeleteBucketPolicy", "policy", Operation.BUCKET_POLICY),
                    get("GetBucketPolicyStatus", "policyStatus", Operation.GET_BUCKET_POLICY_STATUS)
                            .remarks("public by policy or by ACL"),
                    get("GetBucketWebsite", "website", Operation.BUCKET_WEBSITE),
                    put(
                            "PutBucketWebsite",
                            "website",
                            Operation.BUCKET_WEBSITE,
                            BucketDocuments.WEBSITE),
                    delete("DeleteBucketWebsite", "website", Operation.BUCKET_WEBSITE),
                    get("GetBucketLogging", "logging", Operation.BUCKET_LOGGING),
                    put(
                                    "PutBucketLogging",
                                    "logging",
                                    Operation.BUCKET_LOGGING,
                                    BucketDocuments.LOGGING)
                            .remarks("to a bucket of the same owner"),
                    get(
                            "GetBucketNotificationConfiguration",
                            "notification",
                            Operation.BUCKET_NOTIFICATION),
                    put(
                                    "PutBucketNotificationConfiguration",
                                    "notification",
                                    Operation.BUCKET_NOTIFICATION,
                                    BucketDocuments.NOTIFICATION)
                            .remarks(
                                    "topics and queues are the [operator's"
                                            + " targets](s3-compatibility.md#notifications)"),
                    get(
                            "GetBucketInventoryConfiguration",
                            "inventory&id={id}",
                            Operation.BUCKET_INVENTORY),
                    implemented(
                                    "ListBucketInventoryConfigurations",
                                    "GET /b?inventory",
                                    Operation.BUCKET_INVENTORY,
                                    OWNER.ignoredIf(
                                            "?continuation-token",
                                            "All configurations fit on one page.",
                                            ""))
                            .remarks("at most 100 per bucket"),
                    put(
                                    "PutBucketInventoryConfiguration",
                                    "inventory&id={id}",
                                    Operation.BUCKET_INVENTORY,
                                    BucketDocuments.INVENTORY)
                            .remarks(
                                    "CSV or Avro, to a bucket of the same owner; see"
                                            + " [Inventory](s3-compatibility.md#inventory)"),
                    delete(
                            "DeleteBucketInventoryConfiguration",
                            "inventory&id={id}",
                            Operation.BUCKET_INVENTORY),
                    get("GetBucketAbac", "abac", Operation.GET_BUCKET_SETTING)
                            .remarks("`Disabled`"),
                    put(
                                    "PutBucketAbac",
                                    "abac",
                                    Operation.PUT_BUCKET_SETTING,
                                    WRITE.document("AbacStatus(Status)"))
                            .remarks("`Disabled`; `Enabled` is `NotImplemented`"),
                    get("GetBucketReplication", "replication", Operation.BUCKET_REPLICATION),
                    put(
                                    "PutBucketReplication",
                                    "replication",
                                    Operation.BUCKET_REPLICATION,
                                    BucketDocuments.REPLICATION)
                            .remarks("to one destination, which an operator has registered"),
                    delete("DeleteBucketReplication", "replication", Operation.BUCKET_REPLICATION),
                    get("GetBucketRequestPayment", "requestPayment", Operation.GET_BUCKET_SETTING)
                            .remarks("`BucketOwner`"),
                    put(
                                    "PutBucketRequestPayment",
                                    "requestPayment",
                                    Operation.PUT_BUCKET_SETTING,
                                    WRITE.document("RequestPaymentConfiguration(Payer)"))
                            .remarks("`BucketOwner`; `Requester` is `NotImplemented`"),
                    get(
                            "GetBucketAccelerateConfiguration",
                            "accelerate",
                            Operation.GET_BUCKET_SETTING),
                    put(
                                    "PutBucketAccelerateConfiguration",
                                    "accelerate",
                                    Operation.PUT_BUCKET_SETTING,
                                    WRITE.document("AccelerateConfiguration(Status)"))
                            .remarks("`Suspended`; `Enabled` is `NotImplemented`"),
                    listen(
                            "ListenBucketNotification",
                            "/b",
                            Operation.LISTEN_BUCKET_NOTIFICATION,
                            OWNER),
                    listen("ListenNotification", "/", Operation.LISTEN_NOTIFICATION, Members.NONE));

    private BucketApi() {}

    private static ApiOperation get(String name, String query, Operation handler) {
        return implemented(name, "GET /b?" + query, handler, OWNER);
    }

    private static ApiOperation listen(
            String name, String path, Operation handler, Members members) {
        return implemented(
                        name,
                        "GET " + path + "?events={event}",
                        handler,
                        members.implemented("?events* ?prefix ?suffix ?ping"))
                .remarks("MinIO's [extension](../operations/notifications.md#listen)");
    }

    private static ApiOperation put(String name, String query, Operation handler, Members members) {
        return implemented(name, "PUT /b?" + query, handler, members);
    }

    private static ApiOperation delete(String name, String query, Operation handler) {
        return implemented(name, "DELETE /b?" + query, handler, OWNER);
    }
}
