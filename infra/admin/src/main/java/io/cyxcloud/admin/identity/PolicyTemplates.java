package io.cyxcloud.admin.identity;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import java.util.List;
import java.util.Objects;

/** Example policies for the editor. Pure. */
public final class PolicyTemplates {
    private PolicyTemplates() {}

    static PolicyApi.TemplateList of(PolicyApi.TemplateQuery query) {
        String bucket = Objects.requireNonNullElse(query.bucket(), "my-bucket");
        ObjectNames.checkBucket(bucket);
        return new PolicyApi.TemplateList(
                query.bucketPolicy() ? forBucket(bucket) : forIdentity(bucket));
    }

    /** Returns the bucket policy that lets everyone download objects, but not list them. */
    public static PolicyApi.PolicyTemplate publicDownloads(String bucket) {
        return template(
                "Public downloads",
                bucket,
                "{'Effect':'Allow','Principal':'*','Action':'s3:GetObject','Resource':'ARN/*'}");
    }

    private static List<PolicyApi.PolicyTemplate> forBucket(String bucket) {
        return List.of(
                publicDownloads(bucket),
                template(
                        "One user may read",
                        bucket,
                        "{'Effect':'Allow','Principal':{'AWS':'%s'},'Action':['s3:GetObject','s3:ListBucket'],'Resource':['ARN','ARN/*']}"
                                .formatted(Identities.arnOfNew(Entity.user("NAME")))),
                template(
                        "Require TLS",
                        bucket,
                        "{'Effect':'Deny','Principal':'*','Action':'s3:*','Resource':['ARN','ARN/*'],'Condition':{'Bool':{'aws:SecureTransport':'false'}}}"),
                template(
                        "Deny deletes",
                        bucket,
                        "{'Effect':'Deny','Principal':'*','Action':['s3:DeleteObject','s3:DeleteObjectVersion'],'Resource':'ARN/*'}"));
    }

    private static List<PolicyApi.PolicyTemplate> forIdentity(String bucket) {
        return List.of(
                template(
                        "Read a bucket",
                        bucket,
                        "{'Effect':'Allow','Action':['s3:GetObject','s3:ListBucket'],'Resource':['ARN','ARN/*']}"),
                template(
                        "Upload only",
                        bucket,
                        "{'Effect':'Allow','Action':['s3:PutObject','s3:AbortMultipartUpload'],'Resource':'ARN/*'}"),
                template(
                        "Home directories",
                        bucket,
                        "{'Effect':'Allow','Action':'s3:*Object','Resource':'ARN/${aws:username}/*'},{'Effect':'Allow','Action':'s3:ListBucket','Resource':'ARN','Condition':{'StringLike':{'s3:prefix':'${aws:username}/*'}}}"),
                template(
                        "Read the history of a bucket",
                        bucket,
                        "{'Effect':'Allow','Action':['s3:GetObject','s3:GetObjectVersion','s3:ListBucket','s3:ListBucketVersions','cyx:GetObjectAsOf','cyx:ListBucketAsOf'],'Resource':['ARN','ARN/*']}"),
                template(
                        "Deny creating buckets",
                        bucket,
                        "{'Effect':'Deny','Action':'s3:CreateBucket','Resource':'*'}"));
    }

    private static PolicyApi.PolicyTemplate template(
            String title, String bucket, String statements) {
        return new PolicyApi.PolicyTemplate(
                title,
                ("{'Version':'2012-10-17','Statement':[" + statements + "]}")
                        .replace('\'', '"')
                        .replace("ARN", PolicyRequest.arn(bucket)));
    }
}
