package io.cyxcloud.s3.policy.core;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The policy condition keys: AWS's global keys and those of its authorization reference for S3.
 * Names are case-insensitive. In a name that ends with a slash, a tag key follows.
 */
public enum ConditionKey {
    CURRENT_TIME("aws:CurrentTime"),
    EPOCH_TIME("aws:EpochTime"),
    MULTI_FACTOR_AUTH_PRESENT("aws:MultiFactorAuthPresent"),
    PRINCIPAL_ACCOUNT("aws:PrincipalAccount"),
    PRINCIPAL_ARN("aws:PrincipalArn"),
    PRINCIPAL_IS_AWS_SERVICE("aws:PrincipalIsAWSService"),
    PRINCIPAL_TAG("aws:PrincipalTag/"),
    PRINCIPAL_TYPE("aws:PrincipalType"),
    REFERER("aws:Referer"),
    REQUEST_TAG("aws:RequestTag/"),
    REQUESTED_REGION("aws:RequestedRegion"),
    RESOURCE_ACCOUNT("aws:ResourceAccount s3:ResourceAccount"),
    /** Absent for buckets, because ABAC is disabled. */
    RESOURCE_TAG("aws:ResourceTag/"),
    SECURE_TRANSPORT("aws:SecureTransport"),
    SOURCE_IP("aws:SourceIp"),
    TAG_KEYS("aws:TagKeys"),
    TOKEN_ISSUE_TIME("aws:TokenIssueTime"),
    USER_AGENT("aws:UserAgent"),
    USER_ID("aws:userid"),
    USER_NAME("aws:username"),
    VIA_AWS_SERVICE("aws:ViaAWSService"),
    /** Applies only to AssumeRole. */
    EXTERNAL_ID("sts:ExternalId"),
    /** A web identity token claim. Here and in the next key, the issuer precedes the colon. */
    IDENTITY_AUDIENCE(":aud"),
    IDENTITY_SUBJECT(":sub"),
    AUTH_TYPE("s3:authType"),
    CONTENT_SHA256("s3:x-amz-content-sha256"),
    SIGNATURE_AGE("s3:signatureAge"),
    SIGNATURE_VERSION("s3:signatureversion"),
    TLS_VERSION("s3:TlsVersion"),
    /** From here to {@link #WEBSITE_REDIRECT}, see {@link #describesOperation}. */
    DELIMITER("s3:delimiter"),
    MAX_KEYS("s3:max-keys"),
    PREFIX("s3:prefix"),
    ANNOTATION_DIRECTIVE("s3:x-amz-object-annotation-directive"),
    ANNOTATION_PREFIX("s3:annotation-prefix"),
    MAX_ANNOTATION_RESULTS("s3:max-annotation-results"),
    OBJECT_IF_MATCH("s3:x-amz-object-if-match"),
    BUCKET_NAMESPACE("s3:x-amz-bucket-namespace"),
    INVENTORY_FIELDS("s3:InventoryAccessibleOptionalFields"),
    LOCATION_CONSTRAINT("s3:LocationConstraint"),
    OBJECT_OWNERSHIP("s3:x-amz-object-ownership"),
    EXISTING_OBJECT_TAG("s3:ExistingObjectTag/"),
    REQUEST_OBJECT_TAG("s3:RequestObjectTag/"),
    REQUEST_OBJECT_TAG_KEYS("s3:RequestObjectTagKeys"),
    VERSION_ID("s3:VersionId"),
    IF_MATCH("s3:if-match"),
    IF_NONE_MATCH("s3:if-none-match"),
    OBJECT_CREATION_OPERATION("s3:ObjectCreationOperation"),
    /**
     * Not in AWS. Present for each action that a PUT, a copy, a form or the start of a multipart
     * upload needs, so that a policy can tell tagging a new object from retagging an old one.
     */
    UPLOAD("cyx:Upload"),
    /**
     * Not in AWS. The name of an operation that is authorized with the actions of others, such as
     * CopyObject or UploadPart. Other operations lack it.
     */
    OPERATION("cyx:Operation"),
    LOCK_EVENT_HOLD("s3:object-lock-event-hold"),
    LOCK_EVENT_HOLD_DAYS("s3:object-lock-event-hold-duration-days"),
    LOCK_LEGAL_HOLD("s3:object-lock-legal-hold"),
    LOCK_MODE("s3:object-lock-mode"),
    LOCK_REMAINING_DAYS("s3:object-lock-remaining-retention-days"),
    LOCK_RETAIN_UNTIL("s3:object-lock-retain-until-date"),
    ACL("s3:x-amz-acl"),
    COPY_SOURCE("s3:x-amz-copy-source"),
    GRANT_FULL_CONTROL("s3:x-amz-grant-full-control"),
    GRANT_READ("s3:x-amz-grant-read"),
    GRANT_READ_ACP("s3:x-amz-grant-read-acp"),
    GRANT_WRITE("s3:x-amz-grant-write"),
    GRANT_WRITE_ACP("s3:x-amz-grant-write-acp"),
    METADATA_DIRECTIVE("s3:x-amz-metadata-directive"),
    SERVER_SIDE_ENCRYPTION("s3:x-amz-server-side-encryption"),
    SERVER_SIDE_ENCRYPTION_CUSTOMER("s3:x-amz-server-side-encryption-customer-algorithm"),
    SERVER_SIDE_ENCRYPTION_KEY("s3:x-amz-server-side-encryption-aws-kms-key-id"),
    STORAGE_CLASS("s3:x-amz-storage-class"),
    WEBSITE_REDIRECT("s3:x-amz-website-redirect-location"),
    /** Keys that no request has. On AWS they identify the caller or its network. */
    ABSENT_IDENTITY(
            """
            aws:PrincipalOrgID aws:PrincipalOrgPaths aws:SourceAccount aws:SourceArn
            aws:SourceOrgID aws:SourceOrgPaths aws:SourceOwner aws:SourceVpc
            aws:SourceVpcArn aws:SourceVpce aws:VpceAccount aws:VpceOrgID aws:VpceOrgPaths
            s3:DataAccessPointAccount s3:DataAccessPointArn
            """),
    /**
     * The other keys that no request has, because they describe features that do not exist here.
     */
    ABSENT(
            """
            aws:AssumedRoot aws:CalledVia aws:CalledViaAWSMCP aws:CalledViaFirst
            aws:CalledViaLast aws:ChatbotSourceArn aws:Ec2InstanceSourcePrivateIPv4
            aws:Ec2InstanceSourceVpc aws:FederatedProvider aws:IsMcpServiceAction
            aws:MultiFactorAuthAge aws:PrincipalServiceName aws:PrincipalServiceNamesList
            aws:ResourceOrgID aws:ResourceOrgPaths
            aws:SignInSessionArn aws:SourceIdentity aws:ViaAWSMCPService aws:VpcSourceIp
            codebuild:BuildArn codebuild:ProjectArn ec2:RoleDelivery ec2:SourceInstanceArn
            glue:CredentialIssuingService glue:RoleAssumedBy identitystore:UserId
            lambda:SourceFunctionArn ssm:SourceInstanceArn s3:AccessGrantScope
            s3:AccessGrantsInstanceArn s3:AccessGrantsLocationScope
            s3:AccessPointNetworkOrigin s3:AccessPointTag/ s3:BucketTag/
            s3:deliverySourceArn s3:destinationRegion s3:ExistingJobOperation
            s3:ExistingJobPriority s3:isReplicationPauseRequest s3:JobSuspendedCause
            s3:logType s3:RequestJobOperation s3:RequestJobPriority
            s3:resourceArnBeingAuthorized
            """);

    private static final Map<String, ConditionKey> BY_NAME = byName();

    /** Separated by whitespace. */
    private final String names;

    ConditionKey(String names) {
        this.names = names;
    }

    private static Map<String, ConditionKey> byName() {
        Map<String, ConditionKey> keys = new HashMap<>();
        for (ConditionKey key : values()) {
            for (String name : key.names.strip().split("\\s+", -1)) {
                keys.put(name.toLowerCase(Locale.ROOT), key);
            }
        }
        return Map.copyOf(keys);
    }

    /** Returns the key with this name, or null if it is unknown. */
    static @Nullable ConditionKey of(String name) {
        String requested = name.toLowerCase(Locale.ROOT);
        int slash = requested.indexOf('/');
        ConditionKey key = BY_NAME.get(slash < 0 ? requested : requested.substring(0, slash + 1));
        if (key != null) {
            return key.isPerIssuer() || slash == requested.length() - 1 ? null : key;
        }
        key = BY_NAME.get(requested.substring(Math.max(0, requested.lastIndexOf(':'))));
        return key != null && key.isPerIssuer() ? key : null;
    }

    private boolean isPerIssuer() {
        return this == IDENTITY_AUDIENCE || this == IDENTITY_SUBJECT;
    }

    /** Extracts the tag key or issuer from a name. Returns an empty string if it has neither. */
    String tag(String name) {
        if (isPerIssuer()) {
            return name.substring(0, name.lastIndexOf(':'));
        }
        int slash = name.indexOf('/');
        return slash < 0 ? "" : name.substring(slash + 1);
    }

    /** Returns whether a request can have several values. Such a key cannot be a variable. */
    boolean isMultivalued() {
        return this == TAG_KEYS || this == REQUEST_OBJECT_TAG_KEYS || this == INVENTORY_FIELDS;
    }

    /** Returns whether the value depends on the operation, its arguments or its object. */
    boolean describesOperation() {
        return this == CONTENT_SHA256
                || (compareTo(DELIMITER) >= 0 && compareTo(WEBSITE_REDIRECT) <= 0);
    }

    /** Returns whether the value identifies the caller, who therefore cannot choose it. */
    boolean isIdentity() {
        return this == PRINCIPAL_ARN
                || this == PRINCIPAL_ACCOUNT
                || this == USER_ID
                || this == ABSENT_IDENTITY;
    }
}
