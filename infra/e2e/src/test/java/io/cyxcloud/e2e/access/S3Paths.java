package io.cyxcloud.e2e.access;

import static io.cyxcloud.e2e.access.Guard.BUCKET_DENY;
import static io.cyxcloud.e2e.access.Guard.IDENTITY_DENY;
import static io.cyxcloud.e2e.access.Guard.LOCK;
import static io.cyxcloud.e2e.access.Guard.NO_ALLOW;
import static io.cyxcloud.e2e.access.Guard.QUOTA;
import static io.cyxcloud.e2e.access.Guard.TAG_DENY;
import static io.cyxcloud.e2e.access.GuardedPath.directory;
import static io.cyxcloud.e2e.access.GuardedPath.path;
import static io.cyxcloud.e2e.access.GuardedPath.require2xx;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cyxcloud.e2e.access.GuardedPath.Attempt;
import io.cyxcloud.e2e.access.GuardedPath.Start;
import io.cyxcloud.e2e.support.RawConnection;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.s3.auth.core.AmzDate;
import io.cyxcloud.s3.auth.core.SigningScope;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.protocol.core.XmlElement;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The paths through the S3 endpoint. */
final class S3Paths {
    static final String KMS_KEY = "guards";

    /** As in S3, policies do not see the tags of an object that is replaced, deleted or listed. */
    static final Set<Guard> POLICIES = EnumSet.of(IDENTITY_DENY, BUCKET_DENY, NO_ALLOW);

    static final Set<Guard> READS = with(POLICIES, TAG_DENY);
    static final Set<Guard> WRITES = with(POLICIES, QUOTA);

    /** For a path whose own action is the grant. */
    static final Set<Guard> DENIES = EnumSet.of(IDENTITY_DENY, BUCKET_DENY);

    private static final String ETAG_OF_X = "9dd4e461268c8034f5c8564e155c67a6";

    private S3Paths() {}

    static Set<Guard> with(Set<Guard> guards, Guard... more) {
        return Stream.concat(guards.stream(), Stream.of(more)).collect(Collectors.toSet());
    }

    static List<GuardedPath> all() {
        return Stream.of(reads(), listings(), writes(), changes(), deletes(), configurations())
                .flatMap(List::stream)
                .toList();
    }

    private static List<GuardedPath> reads() {
        Action get = Action.GET_OBJECT;
        return List.of(
                path("GET_OBJECT", get, READS, send((b, k) -> b.request("GET", k))),
                path("HEAD_OBJECT", get, READS, send((b, k) -> b.request("HEAD", k))),
                path(
                        "GET_OBJECT-version",
                        Action.GET_OBJECT_VERSION,
                        READS,
                        send((b, k) -> b.request("GET", k).with("versionId", b.versionIds.get(k)))),
                path(
                                "GET_OBJECT-asOf",
                                get,
                                READS,
                                send((b, k) ->
                                        b.request("GET", k)
                                                .with(
                                                        "asOf",
                                                        Instant.ofEpochMilli(
                                                                        Long.parseLong(
                                                                                b.snapshotTime()))
                                                                .toString())))
                        .from(Start.DELETED),
                path(
                                "GET_OBJECT-alias",
                                get,
                                READS,
                                send((b, k) -> S3Request.of("GET", alias(b), k)))
                        .from(Start.DELETED),
                path(
                        "GET_OBJECT_ATTRIBUTES",
                        get,
                        READS,
                        send((b, k) ->
                                b.request("GET", k)
                                        .with("attributes", "")
                                        .withHeaders(Map.of("x-amz-object-attributes", "ETag")))),
                path(
                                "GET_PART",
                                Action.GET_INCOMPLETE_UPLOAD,
                                READS,
                                send((b, k) ->
                                        b.upload("GET", k)
                                                .with("part", "")
                                                .with("partNumber", "1")))
                        .from(Start.UPLOAD),
                path("GET_OBJECT_ACL", Action.GET_OBJECT_ACL, READS, subresource("GET", "acl", "")),
                path(
                        "OBJECT_TAGGING-get",
                        Action.GET_OBJECT_TAGGING,
                        READS,
                        subresource("GET", "tagging", "")),
                path(
                        "GET_OBJECT_ANNOTATION",
                        Action.GET_OBJECT_ANNOTATION,
                        READS,
                        send((b, k) -> b.annotation("GET", k))),
                path(
                        "LIST_OBJECT_ANNOTATIONS",
                        Action.LIST_OBJECT_ANNOTATIONS,
                        READS,
                        subresource("GET", "annotation", "")),
                path(
                                "RESTORE_OBJECT",
                                Action.RESTORE_OBJECT,
                                READS,
                                subresource(
                                        "POST",
                                        "restore",
                                        "<RestoreRequest><Days>1</Days></RestoreRequest>"))
                        .from(Start.ARCHIVED),
                path(
                        "COPY_OBJECT-source",
                        get,
                        with(READS, QUOTA),
                        send((b, k) -> from(b.request("PUT", "copy"), b.name + "/" + k))),
                path(
                        "COPY_OBJECT-alias",
                        get,
                        with(READS, QUOTA),
                        send((b, k) -> from(b.request("PUT", "copy"), alias(b) + "/" + k))),
                path(
                        "COPY_OBJECT-tags",
                        Action.GET_OBJECT_TAGGING,
                        with(READS, QUOTA),
                        send((b, k) -> from(b.request("PUT", "copy"), b.name + "/" + k))),
                path(
                        "COPY_OBJECT-annotations",
                        Action.GET_OBJECT_ANNOTATION,
                        with(READS, QUOTA),
                        send((b, k) -> from(b.request("PUT", "copy"), b.name + "/" + k))),
                path(
                                "UPLOAD_PART_COPY-source",
                                get,
                                with(READS, QUOTA),
                                send((b, k) ->
                                        from(
                                                b.upload("PUT", k).with("partNumber", "2"),
                                                b.name + "/" + k)))
                        .from(Start.UPLOAD),
                // Its reader is anonymous.
                path(
                        "website",
                        get,
                        Set.of(BUCKET_DENY, TAG_DENY, NO_ALLOW),
                        (b, k) ->
                                exchange(
                                        b,
                                        "GET /%s HTTP/1.1\r\nHost: %s.web.localhost\r\n\r\n"
                                                .formatted(k, b.name))));
    }

    private static List<GuardedPath> listings() {
        Action list = Action.LIST_BUCKET;
        return List.of(
                path("LIST_OBJECTS", list, POLICIES, send(S3Paths::listing)),
                path(
                        "LIST_OBJECTS_V2",
                        list,
                        POLICIES,
                        send((b, k) -> listing(b, k).with("list-type", "2"))),
                path(
                        "LIST_OBJECTS-alias",
                        list,
                        POLICIES,
                        send((b, k) ->
                                S3Request.of("GET", alias(b), "").with("prefix", directory(k)))),
                path(
                        "LIST_OBJECT_VERSIONS",
                        Action.LIST_BUCKET_VERSIONS,
                        POLICIES,
                        send((b, k) -> listing(b, k).with("versions", ""))),
                path(
                        "LIST_MULTIPART_UPLOADS",
                        Action.LIST_BUCKET_MULTIPART_UPLOADS,
                        POLICIES,
                        send((b, k) -> listing(b, k).with("uploads", ""))),
                path(
                                "LIST_PARTS",
                                Action.LIST_MULTIPART_UPLOAD_PARTS,
                                POLICIES,
                                send((b, k) -> b.upload("GET", k)))
                        .from(Start.UPLOAD));
    }

    private static List<GuardedPath> writes() {
        Action put = Action.PUT_OBJECT;
        String parts =
                "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>%s</ETag></Part></CompleteMultipartUpload>"
                        .formatted(ETAG_OF_X);
        return List.of(
                path("PUT_OBJECT", put, WRITES, send((b, k) -> b.request("PUT", k), "y")),
                path("POST_OBJECT", put, WRITES, S3Paths::post),
                path(
                        "COPY_OBJECT-target",
                        put,
                        WRITES,
                        send((b, k) -> from(b.request("PUT", k), alias(b) + "/" + k))),
                path("CREATE_MULTIPART_UPLOAD", put, POLICIES, subresource("POST", "uploads", "")),
                path(
                                "UPLOAD_PART",
                                put,
                                WRITES,
                                send((b, k) -> b.upload("PUT", k).with("partNumber", "2"), "y"))
                        .from(Start.UPLOAD),
                path(
                                "UPLOAD_PART_COPY-target",
                                put,
                                WRITES,
                                send((b, k) ->
                                        from(
                                                b.upload("PUT", k).with("partNumber", "2"),
                                                b.name + "/" + k)))
                        .from(Start.UPLOAD),
                path(
                                "COMPLETE_MULTIPART_UPLOAD",
                                put,
                                WRITES,
                                send((b, k) -> b.upload("POST", k), parts))
                        .from(Start.UPLOAD));
    }

    private static List<GuardedPath> changes() {
        Instant tomorrow = Instant.now().plus(Duration.ofDays(1)).truncatedTo(ChronoUnit.SECONDS);
        return List.of(
                path(
                        "OBJECT_TAGGING-put",
                        Action.PUT_OBJECT_TAGGING,
                        READS,
                        subresource("PUT", "tagging", "<Tagging><TagSet/></Tagging>")),
                path(
                        "OBJECT_TAGGING-delete",
                        Action.DELETE_OBJECT_TAGGING,
                        READS,
                        subresource("DELETE", "tagging", "")),
                path("PUT_OBJECT_ACL", Action.PUT_OBJECT_ACL, READS, S3Paths::putAcl),
                path(
                        "PUT_OBJECT_ANNOTATION",
                        Action.PUT_OBJECT_ANNOTATION,
                        with(READS, QUOTA, LOCK),
                        send((b, k) -> b.annotation("PUT", k), "y")),
                path(
                        "DELETE_OBJECT_ANNOTATION",
                        Action.DELETE_OBJECT_ANNOTATION,
                        with(READS, LOCK),
                        send((b, k) -> b.annotation("DELETE", k))),
                path(
                        "UPDATE_OBJECT_ENCRYPTION",
                        Action.UPDATE_OBJECT_ENCRYPTION,
                        with(READS, LOCK),
                        subresource(
                                "PUT",
                                "encryption",
                                "<ObjectEncryption><SSE-KMS><KMSKeyArn>%s</KMSKeyArn></SSE-KMS></ObjectEncryption>"
                                        .formatted(KMS_KEY))),
                path(
                        "OBJECT_RETENTION",
                        Action.PUT_OBJECT_RETENTION,
                        POLICIES,
                        subresource(
                                "PUT",
                                "retention",
                                "<Retention><Mode>GOVERNANCE</Mode><RetainUntilDate>%s</RetainUntilDate></Retention>"
                                        .formatted(tomorrow))),
                path(
                        "OBJECT_LEGAL_HOLD",
                        Action.PUT_OBJECT_LEGAL_HOLD,
                        POLICIES,
                        subresource(
                                "PUT",
                                "legal-hold",
                                "<LegalHold><Status>OFF</Status></LegalHold>")));
    }

    private static List<GuardedPath> deletes() {
        Action version = Action.DELETE_OBJECT_VERSION;
        return List.of(
                path(
                        "DELETE_OBJECT",
                        Action.DELETE_OBJECT,
                        POLICIES,
                        send((b, k) -> b.request("DELETE", k))),
                path(
                        "DELETE_OBJECT-version",
                        version,
                        with(POLICIES, LOCK),
                        send((b, k) ->
                                b.request("DELETE", k).with("versionId", b.versionIds.get(k)))),
                path(
                        "DELETE_OBJECTS",
                        Action.DELETE_OBJECT,
                        POLICIES,
                        (b, k) -> deleteInBatch(b, "<Key>" + k + "</Key>")),
                path(
                        "DELETE_OBJECTS-version",
                        version,
                        with(POLICIES, LOCK),
                        (b, k) ->
                                deleteInBatch(
                                        b,
                                        "<Key>%s</Key><VersionId>%s</VersionId>"
                                                .formatted(k, b.versionIds.get(k)))),
                path(
                                "ABORT_MULTIPART_UPLOAD",
                                Action.ABORT_MULTIPART_UPLOAD,
                                POLICIES,
                                send((b, k) -> b.upload("DELETE", k)))
                        .from(Start.UPLOAD));
    }

    /** Each names the key's directory. Quotas and locks apply later, when the cluster acts. */
    private static List<GuardedPath> configurations() {
        String lifecycle =
                "<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter><Prefix>DIRECTORY</Prefix></Filter>%s</Rule></LifecycleConfiguration>";
        String inventory =
                "<InventoryConfiguration><Id>i</Id><IsEnabled>false</IsEnabled><Filter><Prefix>DIRECTORY</Prefix></Filter><Destination><S3BucketDestination><Bucket>BUCKET</Bucket><Format>CSV</Format></S3BucketDestination></Destination><IncludedObjectVersions>Current</IncludedObjectVersions><Schedule><Frequency>Daily</Frequency></Schedule></InventoryConfiguration>";
        String notification =
                "<NotificationConfiguration><QueueConfiguration><Queue>arn:aws:sqs:us-east-1:000000000000:log</Queue><Event>s3:ObjectCreated:*</Event><Filter><S3Key><FilterRule><Name>prefix</Name><Value>DIRECTORY</Value></FilterRule></S3Key></Filter></QueueConfiguration></NotificationConfiguration>";
        String replication =
                "<ReplicationConfiguration><Role/><Rule><Status>Enabled</Status><Prefix>DIRECTORY</Prefix><Destination><Bucket>BUCKET-replica</Bucket></Destination></Rule></ReplicationConfiguration>";
        return List.of(
                path(
                        "BUCKET_LIFECYCLE",
                        Action.DELETE_OBJECT,
                        DENIES,
                        configure(
                                "lifecycle",
                                lifecycle.formatted(
                                        "<Expiration><Days>36500</Days></Expiration>"))),
                path(
                        "BUCKET_LIFECYCLE-versions",
                        Action.DELETE_OBJECT_VERSION,
                        DENIES,
                        configure(
                                "lifecycle",
                                lifecycle.formatted(
                                        "<NoncurrentVersionExpiration><NoncurrentDays>36500</NoncurrentDays></NoncurrentVersionExpiration>"))),
                path(
                        "BUCKET_INVENTORY-source",
                        Action.LIST_BUCKET,
                        POLICIES,
                        configure("inventory", inventory)),
                path(
                        "BUCKET_INVENTORY-target",
                        Action.PUT_OBJECT,
                        POLICIES,
                        configure(
                                "inventory",
                                inventory.replace(
                                        "</Format>", "</Format><Prefix>DIRECTORY</Prefix>"))),
                path("BUCKET_LOGGING", Action.PUT_OBJECT, POLICIES, S3Paths::enableLogging),
                path(
                        "BUCKET_NOTIFICATION",
                        Action.LIST_BUCKET,
                        DENIES,
                        configure("notification", notification)),
                path(
                        "BUCKET_REPLICATION",
                        Action.GET_OBJECT,
                        READS,
                        configure("replication", replication)));
    }

    private static Attempt send(BiFunction<GuardedBucket, String, S3Request> request) {
        return send(request, "");
    }

    private static Attempt send(BiFunction<GuardedBucket, String, S3Request> request, String body) {
        return (bucket, key) -> bucket.s3.call(request.apply(bucket, key), body.getBytes(UTF_8));
    }

    private static Attempt subresource(String method, String name, String body) {
        return send((bucket, key) -> bucket.request(method, key).with(name, ""), body);
    }

    private static Attempt configure(String name, String document) {
        return (bucket, key) ->
                bucket.s3.call(
                        bucket.request("PUT", "")
                                .with(name, "")
                                .with("id", name.equals("inventory") ? "i" : null),
                        document.replace("BUCKET", bucket.arn())
                                .replace("DIRECTORY", directory(key))
                                .getBytes(UTF_8));
    }

    private static S3Request listing(GuardedBucket bucket, String key) {
        return bucket.request("GET", "").with("prefix", directory(key));
    }

    private static S3Request from(S3Request request, String source) {
        return request.withHeaders(Map.of("x-amz-copy-source", source));
    }

    private static String alias(GuardedBucket bucket) {
        return bucket.name + "--at--" + GuardedBucket.SNAPSHOT;
    }

    private static void putAcl(GuardedBucket bucket, String key) throws IOException {
        bucket.configure(
                "ownershipControls",
                "<OwnershipControls><Rule><ObjectOwnership>ObjectWriter</ObjectOwnership></Rule></OwnershipControls>");
        try {
            bucket.s3.call(
                    bucket.request("PUT", key)
                            .with("acl", "")
                            .withHeaders(Map.of("x-amz-acl", "private")));
        } finally {
            bucket.root.s3().call(bucket.request("DELETE", "").with("ownershipControls", ""));
        }
    }

    private static void enableLogging(GuardedBucket bucket, String key) throws Exception {
        configure(
                        "logging",
                        "<BucketLoggingStatus><LoggingEnabled><TargetBucket>%s</TargetBucket><TargetPrefix>DIRECTORY</TargetPrefix></LoggingEnabled></BucketLoggingStatus>"
                                .formatted(bucket.name))
                .run(bucket, key);
        bucket.configure("logging", "<BucketLoggingStatus/>");
    }

    private static void deleteInBatch(GuardedBucket bucket, String object)
            throws IOException, NoSuchAlgorithmException {
        byte[] body = ("<Delete><Object>" + object + "</Object></Delete>").getBytes(UTF_8);
        String md5 =
                Base64.getEncoder().encodeToString(MessageDigest.getInstance("MD5").digest(body));
        S3Request request =
                bucket.request("POST", "")
                        .with("delete", "")
                        .withHeaders(Map.of("content-md5", md5));
        XmlElement error = bucket.s3.callXml(request, body).root().child("Error");
        if (error != null) {
            throw new IOException(error.childText("Code") + " " + error.childText("Message"));
        }
    }

    private static void post(GuardedBucket bucket, String key) throws IOException {
        String date = AmzDate.format(System.currentTimeMillis());
        var scope = new SigningScope(date.substring(0, 8), "us-east-1", "s3");
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("key", key);
        fields.put("x-amz-algorithm", "AWS4-HMAC-SHA256");
        fields.put("x-amz-credential", bucket.name + "/" + scope.text());
        fields.put("x-amz-date", date);
        StringBuilder policy =
                new StringBuilder("{'expiration':'2999-01-01T00:00:00Z','conditions':[");
        fields.forEach((name, value) -> policy.append("{'%s':'%s'},".formatted(name, value)));
        policy.append("{'bucket':'%s'}]}".formatted(bucket.name));
        String encoded =
                Base64.getEncoder()
                        .encodeToString(policy.toString().replace('\'', '"').getBytes(UTF_8));
        fields.put("policy", encoded);
        fields.put("x-amz-signature", scope.key(GuardedBucket.SECRET).sign(encoded));
        fields.put("file", "y");
        StringBuilder form = new StringBuilder();
        fields.forEach((name, value) ->
                form.append(
                        "--=\r\nContent-Disposition: form-data; name=\"%s\"\r\n\r\n%s\r\n"
                                .formatted(name, value)));
        form.append("--=--\r\n");
        exchange(
                bucket,
                "POST /%s HTTP/1.1\r\nHost: localhost\r\nContent-Type: multipart/form-data; boundary=\"=\"\r\nContent-Length: %d\r\n\r\n%s"
                        .formatted(bucket.name, form.length(), form));
    }

    private static void exchange(GuardedBucket bucket, String request) throws IOException {
        try (RawConnection connection = new RawConnection(bucket.cluster.endpoint())) {
            connection.send(request);
            var response = Objects.requireNonNull(connection.readResponse(false, 60_000));
            require2xx(response.status(), response.body());
        }
    }
}
