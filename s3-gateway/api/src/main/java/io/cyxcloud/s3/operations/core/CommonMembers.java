package io.cyxcloud.s3.operations.core;

import static io.cyxcloud.s3.operations.core.Members.NONE;

/** Groups of request members that several operations share. */
final class CommonMembers {
    static final String ECHO_REASON = "It is a response header that some clients send back.";

    static final Members EVERY_REQUEST =
            NONE.implemented(
                            """
                            ?x-id ?X-Amz-Algorithm ?X-Amz-Content-Sha256 ?X-Amz-Credential
                            ?X-Amz-Date ?X-Amz-Expires ?X-Amz-Security-Token ?X-Amz-Signature
                            ?X-Amz-SignedHeaders x-amz-content-sha256 x-amz-date
                            x-amz-security-token
                            """)
                    .ignored(
                            "x-amz-api-version* x-amz-te* x-amz-user-agent*",
                            "It only describes the client.")
                    .implemented("x-cyx-internal x-cyx-migration")
                    .ignored("x-amz-id-2 x-amz-request-id", ECHO_REASON)
                    .ignored("x-amz-request-payer", "Requester Pays cannot be enabled.")
                    .ignored("x-cyx-stale-ok", "A current response is always acceptable.")
                    .ignored("x-amz-sdk-checksum-algorithm", "There is no body checksum to name.");

    static final Members OWNER = NONE.implemented("x-amz-expected-bucket-owner");

    static final Members AS_OF = NONE.implemented("x-cyx-as-of ?asOf");

    /** An operation accepts a body if and only if it defines {@code content-md5}. */
    static final Members BODY = NONE.implemented("content-md5 x-amz-decoded-content-length");

    static final Members CHECKSUM_VALUES =
            NONE.implemented(
                    """
                    x-amz-checksum-crc32 x-amz-checksum-crc32c x-amz-checksum-crc64nvme
                    x-amz-checksum-md5 x-amz-checksum-sha1 x-amz-checksum-sha256
                    x-amz-checksum-sha512 x-amz-checksum-xxhash3 x-amz-checksum-xxhash64
                    x-amz-checksum-xxhash128
                    """);

    static final Members CHECKED_BODY =
            BODY.and(CHECKSUM_VALUES).implemented("x-amz-sdk-checksum-algorithm x-amz-trailer");

    /** A write with a body to an existing bucket. */
    static final Members WRITE = OWNER.and(CHECKED_BODY);

    static final Members ACL_HEADERS =
            NONE.implemented(
                    """
                    x-amz-acl x-amz-grant-full-control* x-amz-grant-read* x-amz-grant-read-acp*
                    x-amz-grant-write* x-amz-grant-write-acp*
                    """);

    static final String TAGS = "Tag*(Key Value)";

    static final Members TAGGING = WRITE.document("Tagging(TagSet(" + TAGS + "))");

    static final String GRANTS = "Grant*(Grantee(ID URI) Permission)";

    static final Members ACL =
            WRITE.and(ACL_HEADERS)
                    .document("AccessControlPolicy(Owner(ID) AccessControlList(" + GRANTS + "))")
                    .and(displayName("/AccessControlPolicy/Owner"))
                    .and(grantee("/AccessControlPolicy/AccessControlList"));

    static final String MFA_REASON = "MFA delete cannot be enabled.";

    private CommonMembers() {}

    /** The elements of a grantee that {@link #GRANTS} leaves out. */
    static Members grantee(String grantsPath) {
        String path = grantsPath + "/Grant/Grantee";
        return displayName(path)
                .rejectedByParser(path + "/EmailAddress", "Users have no e-mail address; use ID.");
    }

    private static Members displayName(String parentPath) {
        return NONE.ignored(parentPath + "/DisplayName", "The ID identifies the user, as in S3.");
    }
}
