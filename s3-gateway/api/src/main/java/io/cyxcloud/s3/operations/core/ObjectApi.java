package io.cyxcloud.s3.operations.core;

import static io.cyxcloud.s3.operations.core.ApiOperation.implemented;
import static io.cyxcloud.s3.operations.core.CommonMembers.ACL;
import static io.cyxcloud.s3.operations.core.CommonMembers.ACL_HEADERS;
import static io.cyxcloud.s3.operations.core.CommonMembers.AS_OF;
import static io.cyxcloud.s3.operations.core.CommonMembers.BODY;
import static io.cyxcloud.s3.operations.core.CommonMembers.CHECKSUM_VALUES;
import static io.cyxcloud.s3.operations.core.CommonMembers.MFA_REASON;
import static io.cyxcloud.s3.operations.core.CommonMembers.OWNER;
import static io.cyxcloud.s3.operations.core.CommonMembers.TAGGING;
import static io.cyxcloud.s3.operations.core.CommonMembers.WRITE;
import static io.cyxcloud.s3.operations.core.Members.NONE;

import io.cyxcloud.s3.protocol.core.Operation;
import java.util.List;

/** The implemented operations on objects and multipart uploads. */
final class ObjectApi {
    private static final String DIRECTORY_REASON = "S3 supports it only in directory buckets.";

    private static final String CUSTOMER_KEY =
            """
            x-amz-server-side-encryption-customer-algorithm
            x-amz-server-side-encryption-customer-key x-amz-server-side-encryption-customer-key-md5
            """;

    /** The properties that CreateMultipartUpload fixes for the whole upload. */
    private static final String PROPERTIES =
            """
            x-amz-checksum-algorithm x-amz-meta-* x-amz-object-lock-legal-hold
            x-amz-object-lock-event-hold x-amz-object-lock-event-hold-duration-days
            x-amz-object-lock-event-hold-duration-years
            x-amz-object-lock-mode x-amz-object-lock-retain-until-date x-amz-server-side-encryption
            x-amz-server-side-encryption-aws-kms-key-id x-amz-server-side-encryption-context
            x-amz-storage-class x-amz-tagging x-amz-website-redirect-location
            """;

    private static final String BUCKET_KEY = "x-amz-server-side-encryption-bucket-key-enabled";
    private static final String DIRECTIVES = "x-amz-metadata-directive x-amz-tagging-directive";

    private static final Members VERSION = OWNER.implemented("?versionId");
    private static final Members READ = VERSION.and(AS_OF);
    private static final Members CONDITIONAL = NONE.implemented("if-match* if-none-match*");
    private static final Members BYPASS = NONE.flags("x-amz-bypass-governance-retention");

    private static final Members ECHOED =
            NONE.ignored(
                    """
                    x-amz-abort-date x-amz-abort-rule-id x-amz-archive-status x-amz-bucket-region
                    x-amz-copy-source-version-id x-amz-delete-marker x-amz-expiration
                    x-amz-missing-meta x-amz-mp-parts-count x-amz-object-size
                    x-amz-replication-status x-amz-request-charged x-amz-restore
                    x-amz-tagging-count x-amz-version-id
                    """,
                    CommonMembers.ECHO_REASON);

    private static final Members NEW_OBJECT =
            OWNER.and(ACL_HEADERS)
                    .implemented(PROPERTIES)
                    .implemented(CUSTOMER_KEY)
                    .implemented(
                            """
                            cache-control* content-disposition content-encoding* content-language*
                            content-type expires
                            """)
                    .flags(BUCKET_KEY)
                    .ignored(DIRECTIVES, "There is no copy source, and S3 ignores it too.")
                    .and(ECHOED);

    private static final Members REPEATED_PROPERTIES =
            ECHOED.ignored(
                    """
                    %s %s %s x-amz-acl x-amz-checksum-type x-amz-grant-full-control*
                    x-amz-grant-read* x-amz-grant-read-acp* x-amz-grant-write-acp*
                    """
                            .formatted(PROPERTIES, BUCKET_KEY, DIRECTIVES),
                    "Some clients repeat it. The value from CreateMultipartUpload applies, as in"
                            + " S3.");

    private static final Members PART = REPEATED_PROPERTIES.and(OWNER).implemented(CUSTOMER_KEY);

    private static final Members COPY_SOURCE =
            NONE.implemented(
                    """
                    x-amz-copy-source x-amz-copy-source-if-match* x-amz-copy-source-if-none-match*
                    x-amz-copy-source-if-modified-since x-amz-copy-source-if-unmodified-since
                    x-amz-copy-source-server-side-encryption-customer-algorithm
                    x-amz-copy-source-server-side-encryption-customer-key
                    x-amz-copy-source-server-side-encryption-customer-key-md5
                    x-amz-source-expected-bucket-owner
                    """);

    private static final String IMPORT_MARKER =
            "x-cyx-import-after x-cyx-import-replica x-cyx-import-time";
    private static final String IMPORT = IMPORT_MARKER + " x-cyx-import-etag";

    private static final Members PUT =
            NEW_OBJECT
                    .implemented(IMPORT)
                    .and(WRITE)
                    .and(CONDITIONAL)
                    .ignoredIf(
                            "x-amz-checksum-type", "The object has a single part.", "FULL_OBJECT")
                    .rejected("x-amz-write-offset-bytes", DIRECTORY_REASON);

    private static final Members COPY =
            NEW_OBJECT
                    .and(COPY_SOURCE)
                    .and(CONDITIONAL)
                    .implemented(DIRECTIVES)
                    .implementedAs("x-amz-object-annotation-directive", "EXCLUDE", "COPY");

    private static final Members GET =
            READ.and(CONDITIONAL)
                    .implemented(CUSTOMER_KEY)
                    .implemented(
                            """
                            ?partNumber ?response-cache-control ?response-content-disposition
                            ?response-content-encoding ?response-content-language
                            ?response-content-type ?response-expires if-modified-since if-range
                            if-unmodified-since range* x-cyx-stale-ok
                            """)
                    .flags("x-cyx-revision")
                    .implementedAs("x-amz-checksum-mode", "ENABLED", "DISABLED");

    private static final Members ANNOTATION_CHANGE =
            VERSION.and(BYPASS).implemented("x-amz-object-if-match");

    private static final Members DELETE =
            VERSION.and(BYPASS)
                    .implemented(IMPORT_MARKER)
                    .implemented("if-match*")
                    .rejected(
                            "x-minio-force-delete",
                            "Delete each version, as `mc rm --recursive --versions --force` does.")
                    .rejected("x-amz-mfa", MFA_REASON)
                    .rejected(
                            "x-amz-if-match-last-modified-time x-amz-if-match-size",
                            DIRECTORY_REASON);

    private static final Members DELETE_MANY =
            WRITE.and(BYPASS)
                    .document("Delete(Object*(Key VersionId ETag))")
                    .flags("/Delete/Quiet")
                    .rejected("x-amz-mfa", MFA_REASON)
                    .rejected(
                            "/Delete/Object/LastModifiedTime /Delete/Object/Size",
                            DIRECTORY_REASON);

    private static final Members COMPLETE =
            PART.and(BODY)
                    .implemented(IMPORT)
                    .and(CHECKSUM_VALUES)
                    .and(CONDITIONAL)
                    .implemented("x-amz-checksum-type x-amz-mp-object-size")
                    .document(
                            """
                            CompleteMultipartUpload(Part*(
                              PartNumber ETag ChecksumCRC32 ChecksumCRC32C ChecksumCRC64NVME
                              ChecksumMD5 ChecksumSHA1 ChecksumSHA256 ChecksumSHA512 ChecksumXXHASH3
                              ChecksumXXHASH64 ChecksumXXHASH128))
                            """);

    private static final Members RESTORE =
            VERSION.and(WRITE)
                    .document("RestoreRequest(Days Tier GlacierJobParameters(Tier))")
                    .ignored("/RestoreRequest/Description", "There is no job to describe.")
                    .rejected(
                            """
                            /RestoreRequest/Type /RestoreRequest/SelectParameters
                            /RestoreRequest/OutputLocation
                            """,
                            "S3 Select is not supported.");

    /** The form's fields become the headers of a PutObject and are checked as such. */
    private static final Members POST =
            NONE.rejected("content-md5", "Send it as a form field, where it covers the file.");

    static final List<ApiOperation> OPERATIONS =
            List.of(
                    implemented("PutObject", "PUT /b/k", Operation.PUT_OBJECT, PUT)
                            .remarks(
                                    "`If-None-Match` and `If-Match`, each with one ETag or `*`;"
                                            + " SSE-S3, SSE-KMS, SSE-C"),
                    implemented("POST Object", "POST /b", Operation.POST_OBJECT, POST)
                            .remarks(
                                    "signature version 4 or 2; fields are treated like the headers"
                                            + " of PutObject"),
                    implemented(
                                    "CopyObject",
                                    "PUT /b/k x-amz-copy-source",
                                    Operation.COPY_OBJECT,
                                    COPY)
                            .remarks(
                                    "metadata and tags in the request apply only with the `REPLACE`"
                                            + " directive, as in S3"),
                    implemented("GetObject", "GET /b/k", Operation.GET_OBJECT, GET)
                            .remarks(
                                    "ranges, `If-Range`, `partNumber`, `response-*`,"
                                            + " `x-cyx-as-of`"),
                    implemented("HeadObject", "HEAD /b/k", Operation.HEAD_OBJECT, GET),
                    implemented(
                                    "RestoreObject",
                                    "POST /b/k?restore",
                                    Operation.RESTORE_OBJECT,
                                    RESTORE)
                            .remarks("archived objects are always restored"),
                    implemented("DeleteObject", "DELETE /b/k", Operation.DELETE_OBJECT, DELETE),
                    implemented(
                            "DeleteObjects",
                            "POST /b?delete",
                            Operation.DELETE_OBJECTS,
                            DELETE_MANY),
                    implemented(
                            "GetObjectAttributes",
                            "GET /b/k?attributes",
                            Operation.GET_OBJECT_ATTRIBUTES,
                            READ.implemented(CUSTOMER_KEY)
                                    .implemented(
                                            "x-amz-object-attributes* x-amz-max-parts"
                                                    + " x-amz-part-number-marker")),
                    implemented(
                            "GetObjectTagging", "GET /b/k?tagging", Operation.OBJECT_TAGGING, READ),
                    implemented(
                            "PutObjectTagging",
                            "PUT /b/k?tagging",
                            Operation.OBJECT_TAGGING,
                            VERSION.and(TAGGING)),
                    implemented(
                            "DeleteObjectTagging",
                            "DELETE /b/k?tagging",
                            Operation.OBJECT_TAGGING,
                            VERSION),
                    implemented(
                            "GetObjectRetention",
                            "GET /b/k?retention",
                            Operation.OBJECT_RETENTION,
                            READ),
                    implemented(
                            "PutObjectRetention",
                            "PUT /b/k?retention",
                            Operation.OBJECT_RETENTION,
                            VERSION.and(WRITE)
                                    .and(BYPASS)
                                    .document(
                                            """
                                            Retention(Mode RetainUntilDate EventHold
                                              EventHoldDuration(Days Years))
                                            """)),
                    implemented(
                            "GetObjectLegalHold",
                            "GET /b/k?legal-hold",
                            Operation.OBJECT_LEGAL_HOLD,
                            READ),
                    implemented(
                            "PutObjectLegalHold",
                            "PUT /b/k?legal-hold",
                            Operation.OBJECT_LEGAL_HOLD,
                            VERSION.and(WRITE).document("LegalHold(Status)")),
                    implemented(
                                    "PutObjectAnnotation",
                                    "PUT /b/k?annotation&annotationName={name}",
                                    Operation.PUT_OBJECT_ANNOTATION,
                                    ANNOTATION_CHANGE.and(WRITE))
                            .remarks("replacing an annotation is locked like deleting it"),
                    implemented(
                            "GetObjectAnnotation",
                            "GET /b/k?annotation&annotationName={name}",
                            Operation.GET_OBJECT_ANNOTATION,
                            VERSION.implementedAs("x-amz-checksum-mode", "ENABLED", "DISABLED")),
                    implemented(
                            "DeleteObjectAnnotation",
                            "DELETE /b/k?annotation&annotationName={name}",
                            Operation.DELETE_OBJECT_ANNOTATION,
                            ANNOTATION_CHANGE),
                    implemented(
                            "ListObjectAnnotations",
                            "GET /b/k?annotation",
                            Operation.LIST_OBJECT_ANNOTATIONS,
                            VERSION.implemented(
                                    "?annotation-prefix ?continuation-token ?max-annotation-results")),
                    implemented(
                                    "UpdateObjectEncryption",
                                    "PUT /b/k?encryption",
                                    Operation.UPDATE_OBJECT_ENCRYPTION,
                                    VERSION.and(WRITE)
                                            .document("ObjectEncryption(SSE-KMS(KMSKeyArn))")
                                            .flags("/ObjectEncryption/SSE-KMS/BucketKeyEnabled"))
                            .remarks(
                                    "`KMSKeyArn` is a key's name, or an ARN that ends in `:key/NAME`"),
                    implemented("GetObjectAcl", "GET /b/k?acl", Operation.GET_OBJECT_ACL, READ),
                    implemented(
                                    "PutObjectAcl",
                                    "PUT /b/k?acl",
                                    Operation.PUT_OBJECT_ACL,
                                    VERSION.and(ACL))
                            .remarks("not `aws-exec-read`"),
                    implemented(
                            "CreateMultipartUpload",
                            "POST /b/k?uploads",
                            Operation.CREATE_MULTIPART_UPLOAD,
                            NEW_OBJECT.implemented("x-amz-checksum-type x-cyx-import-time")),
                    implemented(
                            "UploadPart",
                            "PUT /b/k?uploadId={id}&partNumber={n}",
                            Operation.UPLOAD_PART,
                            PART.and(WRITE)),
                    implemented(
                            "UploadPartCopy",
                            "PUT /b/k?uploadId={id}&partNumber={n} x-amz-copy-source",
                            Operation.UPLOAD_PART_COPY,
                            PART.and(COPY_SOURCE).implemented("x-amz-copy-source-range")),
                    implemented(
                                    "CompleteMultipartUpload",
                                    "POST /b/k?uploadId={id}",
                                    Operation.COMPLETE_MULTIPART_UPLOAD,
                                    COMPLETE)
                            .remarks(
                                    "conditions as for PutObject; both checksum types; verifies"
                                            + " `x-amz-mp-object-size`"),
                    implemented(
                            "AbortMultipartUpload",
                            "DELETE /b/k?uploadId={id}",
                            Operation.ABORT_MULTIPART_UPLOAD,
                            REPEATED_PROPERTIES
                                    .and(OWNER)
                                    .ignored(CUSTOMER_KEY, "No encrypted data is read or written.")
                                    .rejected("x-amz-if-match-initiated-time", DIRECTORY_REASON)),
                    implemented(
                                    "GetPart",
                                    "GET /b/k?part&uploadId={id}&partNumber={n}",
                                    Operation.GET_PART,
                                    OWNER.implemented("range*")
                                            .implementedAs(
                                                    "x-amz-checksum-mode", "ENABLED", "DISABLED"))
                            .remarks("during and after the upload"),
                    implemented(
                            "ListParts",
                            "GET /b/k?uploadId={id}",
                            Operation.LIST_PARTS,
                            OWNER.implemented("?encoding-type ?max-parts ?part-number-marker")
                                    .ignored(
                                            CUSTOMER_KEY,
                                            "No encrypted data is read or written.")));

    private ObjectApi() {}
}
