package io.cyxcloud.s3.operations.core;

import static io.cyxcloud.s3.operations.core.CommonMembers.GRANTS;
import static io.cyxcloud.s3.operations.core.CommonMembers.MFA_REASON;
import static io.cyxcloud.s3.operations.core.CommonMembers.WRITE;

/** The members of the requests that configure a bucket. */
final class BucketDocuments {
    private static final String EVERY_KEY_REASON = "Versioning applies to every key of a bucket.";

    static final Members VERSIONING =
            WRITE.document("VersioningConfiguration(Status)")
                    .ignoredIf("/VersioningConfiguration/MfaDelete", MFA_REASON, "Disabled")
                    .ignoredIf("/VersioningConfiguration/ExcludeFolders", EVERY_KEY_REASON, "false")
                    .rejected("/VersioningConfiguration/ExcludedPrefixes", EVERY_KEY_REASON)
                    .rejected("x-amz-mfa", MFA_REASON);

    static final Members CORS =
            WRITE.document(
                    """
                    CORSConfiguration(CORSRule*(
                      ID AllowedHeader* AllowedMethod* AllowedOrigin* ExposeHeader* MaxAgeSeconds))
                    """);

    static final Members LIFECYCLE =
            WRITE.implemented("x-amz-transition-default-minimum-object-size")
                    .document(
                            """
                            LifecycleConfiguration(Rule*(
                              ID Status Prefix
                              Filter(
                                Prefix Tag(Key Value) ObjectSizeGreaterThan ObjectSizeLessThan
                                And(Prefix Tag*(Key Value) ObjectSizeGreaterThan ObjectSizeLessThan))
                              Transition*(Date Days StorageClass)
                              NoncurrentVersionTransition*(
                                NoncurrentDays NewerNoncurrentVersions StorageClass)
                              Expiration(Date Days ExpiredObjectDeleteMarker)
                              NoncurrentVersionExpiration(NoncurrentDays NewerNoncurrentVersions)
                              AbortIncompleteMultipartUpload(DaysAfterInitiation)))
                            """)
                    .rejected(
                            """
                            /LifecycleConfiguration/Rule/AllVersionsExpiration
                            /LifecycleConfiguration/Rule/DelMarkerExpiration
                            /LifecycleConfiguration/Rule/Expiration/ExpiredObjectAllVersions
                            """,
                            "Use NoncurrentVersionExpiration and ExpiredObjectDeleteMarker.");

    static final Members ENCRYPTION =
            WRITE.document(
                            """
                            ServerSideEncryptionConfiguration(Rule(
                              ApplyServerSideEncryptionByDefault(SSEAlgorithm KMSMasterKeyID)
                              BucketKeyEnabled BlockedEncryptionTypes))
                            """)
                    .implementedAs(
                            "/ServerSideEncryptionConfiguration/Rule/BlockedEncryptionTypes/EncryptionType*",
                            "SSE-C",
                            "NONE");

    static final Members OBJECT_LOCK =
            WRITE.document(
                            """
                            ObjectLockConfiguration(
                              ObjectLockEnabled
                              Rule(DefaultRetention(Mode Days Years DefaultEventHold(Days Years))))
                            """)
                    .ignored("x-amz-bucket-object-lock-token", "Object Lock needs no token.");

    static final Members PUBLIC_ACCESS_BLOCK =
            WRITE.document(
                    """
                    PublicAccessBlockConfiguration(
                      BlockPublicAcls IgnorePublicAcls BlockPublicPolicy RestrictPublicBuckets)
                    """);

    private static final String REPLICATION_RULE = "/ReplicationConfiguration/Rule/";

    static final Members REPLICATION =
            WRITE.document(
                            """
                            ReplicationConfiguration(Role Rule*(
                              ID Priority Prefix Status
                              Filter(Prefix Tag(Key Value) And(Prefix Tag*(Key Value)))
                              DeleteMarkerReplication(Status) ExistingObjectReplication(Status)
                              SourceSelectionCriteria(SseKmsEncryptedObjects ReplicaModifications)
                              Destination(Bucket StorageClass EncryptionConfiguration(ReplicaKmsKeyID))))
                            """)
                    .rejected(
                            REPLICATION_RULE + "Filter/Not " + REPLICATION_RULE + "Filter/And/Not",
                            "A filter has one prefix and tags.")
                    .implemented(REPLICATION_RULE + "DeleteReplication")
                    .implementedAs(REPLICATION_RULE + "DeleteReplication/Status", "Disabled")
                    .ignored("x-amz-bucket-object-lock-token", "Object Lock needs no token.")
                    .rejected(
                            REPLICATION_RULE
                                    + "Destination/EncryptionConfiguration/UseSourceMultiRegionKey",
                            "Keys are not shared with a target.")
                    .implementedAs(
                            REPLICATION_RULE
                                    + "SourceSelectionCriteria/SseKmsEncryptedObjects/Status",
                            "Enabled")
                    .implementedAs(
                            REPLICATION_RULE
                                    + "SourceSelectionCriteria/ReplicaModifications/Status",
                            "Disabled")
                    .rejected(
                            REPLICATION_RULE
                                    + "Destination/Account "
                                    + REPLICATION_RULE
                                    + "Destination/AccessControlTranslation",
                            "The target's credentials decide who owns a replica.")
                    .rejected(
                            REPLICATION_RULE
                                    + "Destination/Metrics "
                                    + REPLICATION_RULE
                                    + "Destination/ReplicationTime",
                            "The recovery point is always reported.");

    static final Members WEBSITE =
            WRITE.document(
                    """
                    WebsiteConfiguration(
                      IndexDocument(Suffix) ErrorDocument(Key)
                      RedirectAllRequestsTo(HostName Protocol)
                      RoutingRules(RoutingRule*(
                        Condition(HttpErrorCodeReturnedEquals KeyPrefixEquals)
                        Redirect(
                          HostName HttpRedirectCode Protocol ReplaceKeyPrefixWith ReplaceKeyWith))))
                    """);

    static final Members LOGGING =
            WRITE.document(
                            """
                            BucketLoggingStatus(LoggingEnabled(
                              TargetBucket TargetPrefix TargetGrants(%s)
                              TargetObjectKeyFormat(
                                SimplePrefix PartitionedPrefix(PartitionDateSource))))
                            """
                                    .formatted(GRANTS))
                    .and(CommonMembers.grantee("/BucketLoggingStatus/LoggingEnabled/TargetGrants"));

    static final Members NOTIFICATION =
            WRITE.document(
                            """
                            NotificationConfiguration(
                              TopicConfiguration*(
                                Id Topic Event* Filter(S3Key(FilterRule*(Name Value))))
                              QueueConfiguration*(
                                Id Queue Event* Filter(S3Key(FilterRule*(Name Value)))))
                            """)
                    .rejected(
                            """
                            /NotificationConfiguration/CloudFunctionConfiguration
                            /NotificationConfiguration/EventBridgeConfiguration
                            """,
                            "Use a topic or a queue.")
                    .ignored(
                            "x-amz-skip-destination-validation",
                            "No test event is sent, and an unknown target is always an error.");

    static final Members INVENTORY =
            WRITE.document(
                            """
                            InventoryConfiguration(
                              Id IsEnabled Filter(Prefix) IncludedObjectVersions
                              Destination(S3BucketDestination(
                                AccountId Bucket Format Prefix Encryption(SSE-S3)))
                              OptionalFields(Field*) Schedule(Frequency))
                            """)
                    .rejected(
                            "/InventoryConfiguration/Destination/S3BucketDestination/Encryption/SSE-KMS",
                            "Use SSE-S3.");

    private BucketDocuments() {}
}
