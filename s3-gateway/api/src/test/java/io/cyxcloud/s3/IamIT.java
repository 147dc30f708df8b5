package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.audit.AuditEvent;
import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.KeyLimits;
import io.cyxcloud.events.log.AuditLog;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.ingest.InlineBodies;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.s3.auth.RequestAuthorizer;
import io.cyxcloud.s3.auth.core.AccessKeys;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.s3.dispatch.WriteLimiter;
import io.cyxcloud.s3.http.Probes;
import io.cyxcloud.s3.iam.IamDirectory;
import io.cyxcloud.s3.iam.WebIdentities;
import io.cyxcloud.s3.identity.UserCredentials;
import io.cyxcloud.s3.policy.core.AccountId;
import io.cyxcloud.s3.request.ReadThrough;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.retry.RetryMode;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.iam.model.AccessKey;
import software.amazon.awssdk.services.iam.model.AttachedPolicy;
import software.amazon.awssdk.services.iam.model.DeleteConflictException;
import software.amazon.awssdk.services.iam.model.EntityAlreadyExistsException;
import software.amazon.awssdk.services.iam.model.Group;
import software.amazon.awssdk.services.iam.model.IamException;
import software.amazon.awssdk.services.iam.model.LimitExceededException;
import software.amazon.awssdk.services.iam.model.MalformedPolicyDocumentException;
import software.amazon.awssdk.services.iam.model.NoSuchEntityException;
import software.amazon.awssdk.services.iam.model.Policy;
import software.amazon.awssdk.services.iam.model.PolicyUser;
import software.amazon.awssdk.services.iam.model.Role;
import software.amazon.awssdk.services.iam.model.StatusType;
import software.amazon.awssdk.services.iam.model.Tag;
import software.amazon.awssdk.services.iam.model.User;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.Bucket;
import software.amazon.awssdk.services.s3.model.CreateBucketRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.AssumeRoleResponse;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityResponse;
import software.amazon.awssdk.services.sts.model.Credentials;
import software.amazon.awssdk.services.sts.model.InvalidIdentityTokenException;
import software.amazon.awssdk.services.sts.model.StsException;

/** Tests the gateway's IAM and STS APIs over HTTP with the AWS SDK clients. */
class IamIT {
    private static final Credential ROOT = Credential.root("ROOTKEY", "secret", "root-id", "root");
    private static final String READS =
            "{\"Statement\":{\"Effect\":\"Allow\",\"Action\":\"s3:Get*\",\"Resource\":\"*\"}}";
    private static final String ADMIN =
            "{\"Statement\":{\"Effect\":\"Allow\",\"Action\":\"iam:*\","
                    + "\"Resource\":\"arn:aws:iam::*:user/dev-*\"}}";
    private static final Tag TAG = Tag.builder().key("k").value("v").build();

    @TempDir private Path directory;
    private S3Gateway gateway;
    private AccessKeys keys;
    private SecretCipher secrets;
    private TokenIssuer issuer;
    private IamClient root;
    private final List<String> operations = new CopyOnWriteArrayList<>();
    private final List<AuditEvent> audited = new CopyOnWriteArrayList<>();

    @BeforeEach
    void start() throws IOException {
        FileKeyProvider master = FileKeyProvider.open(directory.resolve("kek"));
        secrets = new SecretCipher(master);
        UserCredentials credentials = new UserCredentials(ROOT, secrets);
        keys = new AccessKeys();
        credentials.setUsers(keys);
        InMemoryPlacement placement = new InMemoryPlacement();
        placement.onIdentityEvent(keys::apply);
        MemoryStreams streams = new MemoryStreams();
        issuer = new TokenIssuer();
        WebIdentities identities = new WebIdentities(Map.of(issuer.url(), List.of("storage")));
        gateway =
                S3Gateway.start(
                        GatewayConfig.of("127.0.0.1", 0, ROOT),
                        credentials,
                        placement.metadata(),
                        streams,
                        streams,
                        new InlineBodies(master),
                        null,
                        request -> operations.add(request.operation()),
                        new IamDirectory(
                                placement.identities(),
                                secrets,
                                identities,
                                new AuditLog(
                                        event ->
                                                CompletableFuture.completedFuture(
                                                        audited.add(event)),
                                        System::currentTimeMillis),
                                (_, _, _, _, _) -> Reply.empty(501)),
                        Probes.NONE,
                        WriteLimiter.NONE,
                        ReadThrough.NONE);
        root = iam(ROOT.accessKey(), ROOT.secretKey());
    }

    @AfterEach
    void stop() {
        root.close();
        gateway.close();
        issuer.close();
    }

    private URI endpoint() {
        return URI.create("http://127.0.0.1:" + gateway.port());
    }

    private static StaticCredentialsProvider credentials(String accessKey, String secret) {
        return StaticCredentialsProvider.create(AwsBasicCredentials.create(accessKey, secret));
    }

    private IamClient iam(String accessKey, String secret) {
        return IamClient.builder()
                .endpointOverride(endpoint())
                .region(Region.AWS_GLOBAL)
                .overrideConfiguration(o ->
                        o.retryStrategy(RetryMode.STANDARD).retryStrategy(r -> r.maxAttempts(1)))
                .credentialsProvider(credentials(accessKey, secret))
                .build();
    }

    private S3Client s3(AccessKey key) {
        return S3Client.builder()
                .endpointOverride(endpoint())
                .region(Region.US_EAST_1)
                .forcePathStyle(true)
                .credentialsProvider(credentials(key.accessKeyId(), key.secretAccessKey()))
                .build();
    }

    private AccessKey user(String name) {
        root.createUser(b -> b.userName(name));
        return root.createAccessKey(b -> b.userName(name)).accessKey();
    }

    /** Creates a user who may do everything with the account's buckets. */
    private AccessKey writer(String name) {
        AccessKey key = user(name);
        String all = READS.replace("s3:Get*", "s3:*");
        root.putUserPolicy(b -> b.userName(name).policyName("all").policyDocument(all));
        return key;
    }

    private static void rejected(String code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        IamException.class,
                        e -> {
                            assertThat(e.awsErrorDetails().errorCode()).isEqualTo(code);
                            assertThat(e.requestId()).isNotBlank();
                        });
    }

    @Test
    void theAccessLogNamesOnlyKnownActions() {
        assertThatThrownBy(root::listSAMLProviders).hasMessageContaining("ListSAMLProviders");
        root.listUsers();
        Awaitility.await().until(() -> operations.size() == 2);
        assertThat(operations).containsExactlyInAnyOrder("", "iam:ListUsers");
    }

    @Test
    void createsAndDeletesUsersAndKeys() {
        User alice = root.createUser(b -> b.userName("alice")).user();
        assertThat(alice.arn())
                .isEqualTo("arn:aws:iam::" + AccountId.of(ROOT.ownerId()) + ":user/alice");
        assertThat(root.getUser(b -> b.userName("alice")).user()).isEqualTo(alice);
        assertThat(root.getUser().user().arn()).matches("arn:aws:iam::[0-9]{12}:root");
        assertThatThrownBy(() -> root.createUser(b -> b.userName("alice")))
                .isInstanceOf(EntityAlreadyExistsException.class);

        AccessKey key = root.createAccessKey(b -> b.userName("alice")).accessKey();
        try (S3Client s3 = s3(key)) {
            LoopbackGateway.denied(() -> s3.createBucket(b -> b.bucket("of-alice")));
            assertThat(s3.listBuckets().owner().id()).isEqualTo(ROOT.ownerId());
            root.updateAccessKey(b ->
                    b.userName("alice").accessKeyId(key.accessKeyId()).status(StatusType.INACTIVE));
            assertThatThrownBy(s3::listBuckets).isInstanceOf(S3Exception.class);
        }
        assertThat(root.listAccessKeys(b -> b.userName("alice")).accessKeyMetadata())
                .singleElement()
                .satisfies(one -> {
                    assertThat(one.accessKeyId()).isEqualTo(key.accessKeyId());
                    assertThat(one.status()).isEqualTo(StatusType.INACTIVE);
                });
        root.createAccessKey(b -> b.userName("alice"));
        assertThatThrownBy(() -> root.createAccessKey(b -> b.userName("alice")))
                .isInstanceOf(LimitExceededException.class);
        assertThatThrownBy(() -> root.deleteUser(b -> b.userName("alice")))
                .isInstanceOf(DeleteConflictException.class);
        root.listAccessKeys(b -> b.userName("alice"))
                .accessKeyMetadata()
                .forEach(one ->
                        root.deleteAccessKey(
                                b -> b.userName("alice").accessKeyId(one.accessKeyId())));
        root.deleteUser(b -> b.userName("alice"));
        assertThatThrownBy(() -> root.getUser(b -> b.userName("alice")))
                .isInstanceOf(NoSuchEntityException.class);
    }

    @Test
    void changesAndDeniedChangesAreAuditedButReadsAreNot() {
        AccessKey key = user("ann");
        root.listUsers();
        try (IamClient ann = iam(key.accessKeyId(), key.secretAccessKey())) {
            rejected("AccessDenied", ann::listUsers);
            rejected("AccessDenied", () -> ann.createUser(b -> b.userName("ben")));
        }
        assertThat(audited)
                .map(event ->
                        "%s %s %s"
                                .formatted(
                                        event.getClass().getSimpleName(),
                                        event.call().principal(),
                                        event.call().action()))
                .containsExactly(
                        "ChangeStarted root iam:CreateUser",
                        "ChangeFinished root iam:CreateUser",
                        "ChangeStarted root iam:CreateAccessKey",
                        "ChangeFinished root iam:CreateAccessKey",
                        "ChangeDenied ann iam:CreateUser");
        assertThat(audited.getFirst()).extracting("request").isEqualTo("{\"UserName\":\"ann\"}");
        assertThat(audited.toString()).doesNotContain(key.secretAccessKey());
    }

    @Test
    void usersHavePathsAndTags() {
        User ann = root.createUser(b -> b.userName("ann").path("/staff/eu/").tags(TAG)).user();
        assertThat(ann.arn()).matches("arn:aws:iam::[0-9]{12}:user/staff/eu/ann");
        assertThat(root.getUser(b -> b.userName("ann")).user()).isEqualTo(ann);
        assertThat(ann.tags()).containsExactly(TAG);
        root.createUser(b -> b.userName("ben").tags(List.<Tag>of()));
        assertThat(root.listUsers(b -> b.pathPrefix("/staff/")).users())
                .extracting(User::arn)
                .containsExactly(ann.arn());

        root.tagUser(b -> b.userName("ann").tags(tag("K", "other"), tag("a", ""), tag("b", "1")));
        root.untagUser(b -> b.userName("ann").tagKeys("B", "missing"));
        assertThat(root.listUserTagsPaginator(b -> b.userName("ann").maxItems(1)).tags())
                .containsExactly(tag("K", "other"), tag("a", ""));
        rejected("InvalidInput", () -> root.tagUser(b -> b.userName("ann").tags(tag("aws:x", ""))));
        rejected("InvalidInput", () -> root.tagUser(b -> b.userName("ann").tags(tag("€", ""))));
        rejected(
                "InvalidInput", () -> root.tagUser(b -> b.userName("ann").tags(TAG, tag("K", ""))));

        List<Tag> many = IntStream.range(0, 49).mapToObj(i -> tag("n" + i, "")).toList();
        rejected("LimitExceeded", () -> root.tagUser(b -> b.userName("ann").tags(many)));

        root.updateUser(b -> b.userName("ann").newUserName("ann").newPath("/left/"));
        assertThat(root.getUser(b -> b.userName("ann")).user().path()).isEqualTo("/left/");
        rejected("InvalidInput", () -> root.updateUser(b -> b.userName("ann").newUserName("anna")));

        root.deleteUser(b -> b.userName("ann"));
        AccessKey again = user("ann");
        assertThat(root.listUserTags(b -> b.userName("ann")).tags()).isEmpty();
        try (IamClient hers = iam(again.accessKeyId(), again.secretAccessKey())) {
            assertThatThrownBy(hers::listUsers).hasMessageContaining(":user/ann is not");
        }
    }

    private static Tag tag(String key, String value) {
        return Tag.builder().key(key).value(value).build();
    }

    @Test
    void pathsLimitWhatAnAdministratorManages() {
        AccessKey admin = user("admin");
        String document = ADMIN.replace("dev-*", "dev/*");
        String policy =
                root.createPolicy(b ->
                                b.policyName("p").path("/x/").tags(TAG).policyDocument(document))
                        .policy()
                        .arn();
        assertThat(policy).matches("arn:aws:iam::[0-9]{12}:policy/x/p");
        assertThat(root.listPolicyTags(b -> b.policyArn(policy)).tags()).containsExactly(TAG);
        rejected(
                "NoSuchEntity", () -> root.getPolicy(b -> b.policyArn(policy.replace("/x/", "/"))));
        root.attachUserPolicy(b -> b.userName("admin").policyArn(policy));
        assertThat(
                        root.listAttachedUserPolicies(b -> b.userName("admin").pathPrefix("/x/"))
                                .attachedPolicies())
                .extracting(AttachedPolicy::policyArn)
                .containsExactly(policy);
        try (IamClient his = iam(admin.accessKeyId(), admin.secretAccessKey())) {
            his.createUser(b -> b.userName("a").path("/dev/").tags(TAG));
            his.createAccessKey(b -> b.userName("a"));
            rejected("AccessDenied", () -> his.createUser(b -> b.userName("b")));
            rejected("AccessDenied", () -> his.updateUser(b -> b.userName("a").newPath("/ops/")));
            rejected("AccessDenied", () -> his.tagUser(b -> b.userName("admin").tags(TAG)));
        }
    }

    @Test
    void theAccountIdAndArnOfAUserWorkInBuckets() {
        String arn = root.createUser(b -> b.userName("ben").path("/staff/")).user().arn();
        AccessKey key = root.createAccessKey(b -> b.userName("ben")).accessKey();
        try (S3Client ann = s3(writer("ann"));
                S3Client ben = s3(key)) {
            ann.createBucket(b -> b.bucket("of-ann"));
            String policy =
                    """
                    {"Statement": {"Effect": "Allow", "Principal": {"AWS": "%1$s"},
                     "Action": "s3:ListBucket", "Resource": "arn:aws:s3:::of-ann",
                     "Condition": {"ArnEquals": {"aws:PrincipalArn": "%1$s"},
                                   "StringEquals": {"aws:PrincipalAccount": "%2$s"}}}}
                    """
                            .formatted(arn, arn.split(":", -1)[4]);
            ann.putBucketPolicy(b -> b.bucket("of-ann").policy(policy));
            String hers = root.getUser(b -> b.userName("ann")).user().arn().split(":", -1)[4];
            ben.headBucket(b -> b.bucket("of-ann").expectedBucketOwner(hers));
            assertThatThrownBy(() ->
                            ben.headBucket(
                                    b -> b.bucket("of-ann").expectedBucketOwner("0".repeat(12))))
                    .isInstanceOf(S3Exception.class);
        }
    }

    @Test
    void usersHaveNoOtherCredentials() {
        root.createUser(b -> b.userName("ann"));
        assertThat(root.listMFADevices(b -> b.userName("ann")).mfaDevices()).isEmpty();
        assertThat(
                        root.listVirtualMFADevices(b -> b.assignmentStatus("Assigned"))
                                .virtualMFADevices())
                .isEmpty();
        assertThat(root.listSSHPublicKeys(b -> b.userName("ann")).sshPublicKeys()).isEmpty();
        assertThat(root.listSigningCertificates(b -> b.userName("ann")).certificates()).isEmpty();
        assertThat(
                        root.listServiceSpecificCredentials(b -> b.userName("ann"))
                                .serviceSpecificCredentials())
                .isEmpty();
        rejected("NoSuchEntity", () -> root.deleteLoginProfile(b -> b.userName("ann")));
        rejected("NoSuchEntity", () -> root.listMFADevices(b -> b.userName("nobody")));
    }

    @Test
    void paginatesLists() {
        for (int i = 0; i < 7; i++) {
            String name = "user-" + i;
            root.createUser(b -> b.userName(name));
        }
        assertThat(root.listUsersPaginator(b -> b.maxItems(3)).users())
                .extracting(User::userName)
                .containsExactly(
                        "user-0", "user-1", "user-2", "user-3", "user-4", "user-5", "user-6");
        assertThat(root.listUsers(b -> b.maxItems(7)).isTruncated()).isFalse();
        assertThat(root.listUsers(b -> b.pathPrefix("/other/")).users()).isEmpty();
    }

    @Test
    void userAndGroupPoliciesGrantBucketAccess() {
        AccessKey alice = writer("alice");
        AccessKey bob = user("bob");
        try (S3Client hers = s3(alice);
                S3Client his = s3(bob)) {
            hers.createBucket(b -> b.bucket("of-alice"));
            hers.putObject(b -> b.bucket("of-alice").key("k"), RequestBody.fromString("hers"));
            denied(his);
            root.putUserPolicy(b -> b.userName("bob").policyName("reads").policyDocument(READS));
            allowed(his);
            assertThat(
                            decoded(
                                    root.getUserPolicy(b -> b.userName("bob").policyName("reads"))
                                            .policyDocument()))
                    .isEqualTo(READS);
            assertThat(root.listUserPolicies(b -> b.userName("bob")).policyNames())
                    .containsExactly("reads");
            root.deleteUserPolicy(b -> b.userName("bob").policyName("reads"));
            denied(his);

            Policy policy =
                    root.createPolicy(b -> b.policyName("readers").policyDocument(READS)).policy();
            Group staff = root.createGroup(b -> b.groupName("staff")).group();
            root.addUserToGroup(b -> b.groupName("staff").userName("bob"));
            root.attachGroupPolicy(b -> b.groupName("staff").policyArn(policy.arn()));
            allowed(his);
            assertThat(root.getGroup(b -> b.groupName("staff")).users())
                    .extracting(User::userName)
                    .containsExactly("bob");
            assertThat(root.listGroupsForUser(b -> b.userName("bob")).groups())
                    .containsExactly(staff);
            assertThat(root.listAttachedGroupPolicies(b -> b.groupName("staff")).attachedPolicies())
                    .extracting(AttachedPolicy::policyArn)
                    .containsExactly(policy.arn());
            root.createPolicyVersion(b ->
                    b.policyArn(policy.arn())
                            .policyDocument(READS.replace("Allow", "Deny"))
                            .setAsDefault(true));
            denied(his);
            assertThatThrownBy(() -> root.deletePolicy(b -> b.policyArn(policy.arn())))
                    .isInstanceOf(DeleteConflictException.class);
            assertThatThrownBy(() -> root.deleteGroup(b -> b.groupName("staff")))
                    .isInstanceOf(DeleteConflictException.class);
            root.detachGroupPolicy(b -> b.groupName("staff").policyArn(policy.arn()));
            root.removeUserFromGroup(b -> b.groupName("staff").userName("bob"));
            root.deleteGroup(b -> b.groupName("staff"));
            assertThat(root.listGroups().groups()).isEmpty();
        }
    }

    private static void allowed(S3Client s3) {
        assertThat(s3.getObjectAsBytes(b -> b.bucket("of-alice").key("k")).asUtf8String())
                .isEqualTo("hers");
    }

    private static void denied(S3Client s3) {
        assertThatThrownBy(() -> s3.getObjectAsBytes(b -> b.bucket("of-alice").key("k")))
                .isInstanceOfSatisfying(
                        S3Exception.class, e -> assertThat(e.statusCode()).isEqualTo(403));
    }

    private static String decoded(String document) {
        return URLDecoder.decode(document, StandardCharsets.UTF_8);
    }

    @Test
    void managedPoliciesHaveOneVersion() {
        Policy policy =
                root.createPolicy(b ->
                                b.policyName("readers").policyDocument(READS).description("reads"))
                        .policy();
        assertThat(policy.defaultVersionId()).isEqualTo("v1");
        assertThatThrownBy(() -> root.createPolicy(b -> b.policyName("bad").policyDocument("{}")))
                .isInstanceOf(MalformedPolicyDocumentException.class);
        user("bob");
        root.attachUserPolicy(b -> b.userName("bob").policyArn(policy.arn()));
        assertThat(root.getPolicy(b -> b.policyArn(policy.arn())).policy().attachmentCount())
                .isEqualTo(1);
        assertThat(root.listEntitiesForPolicy(b -> b.policyArn(policy.arn())).policyUsers())
                .extracting(PolicyUser::userName)
                .containsExactly("bob");
        assertThat(root.listPolicies(b -> b.onlyAttached(true)).policies())
                .extracting(Policy::policyName)
                .containsExactly("readers");
        assertThat(
                        decoded(
                                root.getPolicyVersion(
                                                b -> b.policyArn(policy.arn()).versionId("v1"))
                                        .policyVersion()
                                        .document()))
                .isEqualTo(READS);
        root.detachUserPolicy(b -> b.userName("bob").policyArn(policy.arn()));
        root.deletePolicy(b -> b.policyArn(policy.arn()));
        assertThatThrownBy(() -> root.getPolicy(b -> b.policyArn(policy.arn())))
                .isInstanceOf(NoSuchEntityException.class);
        assertThatThrownBy(() ->
                        root.getPolicy(b -> b.policyArn("arn:aws:iam::aws:policy/ReadOnlyAccess")))
                .isInstanceOf(NoSuchEntityException.class);
    }

    @Test
    void builtInPoliciesCanBeAttachedButNotChanged() {
        String arn = "arn:aws:iam::aws:policy/read-write:photos";
        root.createGroup(b -> b.groupName("editors"));
        root.attachGroupPolicy(b -> b.groupName("editors").policyArn(arn));
        assertThat(root.listAttachedGroupPolicies(b -> b.groupName("editors")).attachedPolicies())
                .singleElement()
                .satisfies(policy -> assertThat(policy.policyArn()).isEqualTo(arn));
        assertThat(root.getPolicy(b -> b.policyArn(arn)).policy().attachmentCount()).isEqualTo(1);
        assertThat(root.listPolicies(b -> b.scope("AWS")).policies())
                .extracting(Policy::policyName)
                .containsExactly(
                        "AmazonS3FullAccess",
                        "AmazonS3ReadOnlyAccess",
                        "administrator",
                        "diagnostics",
                        "read-only",
                        "read-write",
                        "read-write:photos");
        String document =
                "{\"Statement\":{\"Effect\":\"Allow\",\"Action\":\"*\",\"Resource\":\"*\"}}";
        rejected("InvalidInput", () -> root.deletePolicy(b -> b.policyArn(arn)));
        rejected(
                "InvalidInput",
                () ->
                        root.createPolicyVersion(
                                b -> b.policyArn(arn).policyDocument(document).setAsDefault(true)));
        rejected(
                "EntityAlreadyExists",
                () -> root.createPolicy(b -> b.policyName("read-only").policyDocument(document)));
        root.detachGroupPolicy(b -> b.groupName("editors").policyArn(arn));
        root.deleteGroup(b -> b.groupName("editors"));
    }

    @Test
    void managingUsersRequiresPermission() {
        AccessKey key = user("alice");
        try (IamClient alice = iam(key.accessKeyId(), key.secretAccessKey())) {
            rejected("AccessDenied", () -> alice.listUsers());
            rejected("AccessDenied", () -> alice.createUser(b -> b.userName("dev-1")));
            root.putUserPolicy(b -> b.userName("alice").policyName("p").policyDocument(ADMIN));
            alice.createUser(b -> b.userName("dev-1"));
            alice.createAccessKey(b -> b.userName("dev-1"));
            rejected("AccessDenied", () -> alice.createAccessKey(b -> b.userName("alice")));
            rejected("AccessDenied", () -> alice.createUser(b -> b.userName("carol")));
            rejected("AccessDenied", () -> alice.getUser(b -> b.userName("nobody")));
        }
        try (IamClient wrong = iam(key.accessKeyId(), "wrong")) {
            rejected("SignatureDoesNotMatch", () -> wrong.listUsers());
        }
        try (IamClient unknownUser = iam("NOBODY", "wrong")) {
            rejected("InvalidClientTokenId", () -> unknownUser.listUsers());
        }
    }

    private StsClient sts(AwsCredentials credentials) {
        return StsClient.builder()
                .endpointOverride(endpoint())
                .region(Region.US_EAST_1)
                .credentialsProvider(StaticCredentialsProvider.create(credentials))
                .build();
    }

    private S3Client s3(Credentials temporary) {
        return S3Client.builder()
                .endpointOverride(endpoint())
                .region(Region.US_EAST_1)
                .forcePathStyle(true)
                .credentialsProvider(StaticCredentialsProvider.create(session(temporary)))
                .build();
    }

    private static AwsSessionCredentials session(Credentials temporary) {
        return AwsSessionCredentials.create(
                temporary.accessKeyId(), temporary.secretAccessKey(), temporary.sessionToken());
    }

    private static AwsCredentials longTermCredentials(AccessKey key) {
        return AwsBasicCredentials.create(key.accessKeyId(), key.secretAccessKey());
    }

    @Test
    void sessionHasPermissionsAndStatusOfItsKey() {
        AccessKey key = writer("alice");
        try (StsClient sts = sts(longTermCredentials(key))) {
            String arn = root.getUser(b -> b.userName("alice")).user().arn();
            assertThat(sts.getCallerIdentity().arn()).isEqualTo(arn);
            Credentials temporary = sts.getSessionToken().credentials();
            assertThat(temporary.expiration()).isAfter(Instant.now().plusSeconds(40_000));
            try (StsClient again = sts(session(temporary));
                    S3Client s3 = s3(temporary)) {
                assertThat(again.getCallerIdentity().arn()).isEqualTo(arn);
                s3.createBucket(b -> b.bucket("of-alice"));
                s3.putObject(b -> b.bucket("of-alice").key("k"), RequestBody.fromString("hers"));
                allowed(s3);
                root.updateAccessKey(b ->
                        b.userName("alice")
                                .accessKeyId(key.accessKeyId())
                                .status(StatusType.INACTIVE));
                assertThatThrownBy(s3::listBuckets)
                        .isInstanceOfSatisfying(
                                S3Exception.class,
                                e ->
                                        assertThat(e.awsErrorDetails().errorCode())
                                                .isEqualTo("InvalidToken"));
            }
        }
    }

    @Test
    void rootsSessionCannotMarkARequestAsTheClustersOwn() {
        try (StsClient sts = sts(AwsBasicCredentials.create(ROOT.accessKey(), ROOT.secretKey()));
                S3Client s3 = s3(sts.getSessionToken().credentials())) {
            s3.listBuckets();
            String marker = RequestAuthorizer.INTERNAL_HEADER;
            LoopbackGateway.denied(() ->
                    s3.listBuckets(b -> b.overrideConfiguration(o -> o.putHeader(marker, "true"))));
        }
    }

    @Test
    void aPolicyRevokesTheSessionsIssuedBeforeADate() {
        AccessKey key = writer("alice");
        try (StsClient sts = sts(longTermCredentials(key));
                S3Client s3 = s3(sts.getSessionToken().credentials())) {
            s3.createBucket(b -> b.bucket("revoked"));
            String policy =
                    """
                    {"Statement": {"Effect": "Deny", "Principal": "*", "Action": "s3:ListBucket",
                     "Resource": "arn:aws:s3:::revoked",
                     "Condition": {"DateLessThan": {"aws:TokenIssueTime": "%s"}}}}
                    """;
            s3.putBucketPolicy(b -> b.bucket("revoked").policy(policy.formatted("2020-01-01")));
            s3.listObjectsV2(b -> b.bucket("revoked"));
            s3.putBucketPolicy(b -> b.bucket("revoked").policy(policy.formatted("2999-01-01")));
            LoopbackGateway.denied(() -> s3.listObjectsV2(b -> b.bucket("revoked")));
        }
    }

    @Test
    void aKeysLimitsBindTheOwnerOfABucketAndItsSessions() {
        AccessKey alice = user("alice");
        String all = READS.replace("s3:Get*", "*");
        root.putUserPolicy(b -> b.userName("alice").policyName("all").policyDocument(all));
        Instant expiry = Instant.now().plusSeconds(600).truncatedTo(ChronoUnit.SECONDS);
        keys.apply(
                new IdentityEvent.AccessKeyCreated(
                        new CommandId(UUID.randomUUID()),
                        "alice",
                        root.getUser(b -> b.userName("alice")).user().userId(),
                        "limited",
                        secrets.encrypt("limited", "secret"),
                        AccessKeyStatus.ACTIVE,
                        new KeyLimits(
                                READS.replace("\"s3:Get*\"", "[\"s3:Get*\",\"sts:*\",\"iam:*\"]"),
                                expiry.toEpochMilli()),
                        0));
        AccessKey key =
                AccessKey.builder().accessKeyId("limited").secretAccessKey("secret").build();
        try (S3Client hers = s3(alice);
                S3Client limited = s3(key);
                IamClient iam = iam("limited", "secret");
                StsClient sts = sts(longTermCredentials(key))) {
            hers.createBucket(b -> b.bucket("of-alice"));
            limited.getBucketLocation(b -> b.bucket("of-alice"));
            for (ThrowingCallable call :
                    List.<ThrowingCallable>of(
                            () -> limited.createBucket(b -> b.bucket("another")),
                            () -> limited.deleteBucketPolicy(b -> b.bucket("of-alice")),
                            () -> limited.deleteObject(b -> b.bucket("of-alice").key("k")),
                            iam::createAccessKey)) {
                assertThatThrownBy(call).hasMessageContaining("Status Code: 403");
            }
            assertThat(sts.getSessionToken().credentials().expiration()).isEqualTo(expiry);
            assertThat(sts.assumeRole(b -> b.durationSeconds(604_800)).credentials().expiration())
                    .isEqualTo(expiry);
        }
    }

    @Test
    void aSessionWithoutARoleHasAtMostTheCallersPermissions() {
        AccessKey alice = writer("alice");
        try (StsClient sts = sts(longTermCredentials(alice));
                StsClient ofBob = sts(longTermCredentials(user("bob")));
                StsClient ofRoot = sts(AwsBasicCredentials.create("ROOTKEY", "secret"));
                S3Client hers = s3(sts.assumeRole(_ -> {}).credentials());
                S3Client his = s3(ofBob.assumeRole(b -> b.policy(READS)).credentials())) {
            hers.createBucket(b -> b.bucket("of-alice"));
            hers.putObject(b -> b.bucket("of-alice").key("k"), RequestBody.fromString("hers"));
            denied(his);
            for (StsClient caller : List.of(sts, ofRoot)) {
                Credentials reads =
                        caller.assumeRole(b -> b.roleArn("arn:xxx:xxx:xxx:xxxx").policy(READS))
                                .credentials();
                try (S3Client reader = s3(reads);
                        StsClient again = sts(session(reads))) {
                    allowed(reader);
                    for (ThrowingCallable call :
                            List.<ThrowingCallable>of(
                                    () -> reader.deleteObject(b -> b.bucket("of-alice").key("k")),
                                    () -> reader.deleteBucketPolicy(b -> b.bucket("of-alice")),
                                    () -> reader.createBucket(b -> b.bucket("another")),
                                    reader::listBuckets,
                                    () -> again.assumeRole(_ -> {}),
                                    again::getSessionToken)) {
                        assertThatThrownBy(call).hasMessageContaining("Status Code: 403");
                    }
                }
            }
            for (String typo :
                    List.of(
                            "reader",
                            "arn:aws:iam::123456789012:role/none",
                            "arn:aws:iam:::rol:r",
                            "arn:aws:im:::rol/r")) {
                assertThatThrownBy(
                                () -> ofRoot.assumeRole(b -> b.roleArn(typo).roleSessionName("s1")))
                        .hasMessageContaining("without RoleArn");
            }
            String deny = READS.replace("Allow", "Deny").replace("s3:Get*", "sts:*");
            root.putUserPolicy(b -> b.userName("bob").policyName("no").policyDocument(deny));
            assertThatThrownBy(() -> ofBob.assumeRole(_ -> {}))
                    .hasMessageContaining("not authorized");
            root.updateAccessKey(b ->
                    b.userName("alice")
                            .accessKeyId(alice.accessKeyId())
                            .status(StatusType.INACTIVE));
            assertThatThrownBy(hers::listBuckets).hasMessageContaining("token");
        }
    }

    @Test
    void aRoleLimitsTheDurationOfItsSessions() {
        String trust =
                "{\"Statement\":{\"Effect\":\"Allow\",\"Principal\":\"*\",\"Action\":\"sts:AssumeRole\"}}";
        rejected(
                "ValidationError",
                () ->
                        root.createRole(b ->
                                b.roleName("r")
                                        .assumeRolePolicyDocument(trust)
                                        .maxSessionDuration(43_201)));
        String arn =
                root.createRole(b ->
                                b.roleName("r")
                                        .assumeRolePolicyDocument(trust)
                                        .maxSessionDuration(7_200))
                        .role()
                        .arn();
        root.updateRoleDescription(b -> b.roleName("r").description("new"));
        try (StsClient sts = sts(longTermCredentials(user("bob")))) {
            Runnable assume =
                    () ->
                            sts.assumeRole(b ->
                                    b.roleArn(arn).roleSessionName("s1").durationSeconds(7_201));
            assertThatThrownBy(assume::run).hasMessageContaining("between 900 and 7200");
            root.updateRole(b -> b.roleName("r").maxSessionDuration(7_201));
            assume.run();
        }
        assertThat(root.getRole(b -> b.roleName("r")).role())
                .returns("new", Role::description)
                .returns(7_201, Role::maxSessionDuration);
    }

    @Test
    void trustedUserAssumesRoleWithItsPolicies() {
        AccessKey alice = writer("alice");
        AccessKey bob = user("bob");
        String bobs = root.getUser(b -> b.userName("bob")).user().arn();
        String trust =
                "{\"Statement\":{\"Effect\":\"Allow\",\"Principal\":{\"AWS\":\"%s\"},"
                                .formatted(bobs)
                        + "\"Action\":\"sts:AssumeRole\"}}";
        Role role =
                root.createRole(b -> b.roleName("reader").assumeRolePolicyDocument(trust)).role();
        root.putRolePolicy(b -> b.roleName("reader").policyName("reads").policyDocument(READS));
        assertThat(
                        decoded(
                                root.getRole(b -> b.roleName("reader"))
                                        .role()
                                        .assumeRolePolicyDocument()))
                .isEqualTo(trust);
        try (S3Client hers = s3(alice);
                StsClient ofAlice = sts(longTermCredentials(alice));
                StsClient ofBob = sts(longTermCredentials(bob))) {
            hers.createBucket(b -> b.bucket("of-alice"));
            hers.putObject(b -> b.bucket("of-alice").key("k"), RequestBody.fromString("hers"));
            assertThatThrownBy(() ->
                            ofAlice.assumeRole(b -> b.roleArn(role.arn()).roleSessionName("a1")))
                    .isInstanceOfSatisfying(
                            StsException.class,
                            e ->
                                    assertThat(e.awsErrorDetails().errorCode())
                                            .isEqualTo("AccessDenied"));
            AssumeRoleResponse assumed =
                    ofBob.assumeRole(b -> b.roleArn(role.arn()).roleSessionName("b1"));
            String limit = READS.replace("\"*\"", "\"arn:aws:s3:::other/*\"");
            AssumeRoleResponse limited =
                    ofBob.assumeRole(
                            b -> b.roleArn(role.arn()).roleSessionName("b2").policy(limit));
            try (S3Client his = s3(assumed.credentials());
                    S3Client less = s3(limited.credentials());
                    StsClient ofRole = sts(session(assumed.credentials()))) {
                assertThat(ofRole.getCallerIdentity().arn())
                        .isEqualTo(assumed.assumedRoleUser().arn())
                        .endsWith(":assumed-role/reader/b1");
                allowed(his);
                denied(less);
                root.deleteRolePolicy(b -> b.roleName("reader").policyName("reads"));
                denied(his);
                root.deleteRole(b -> b.roleName("reader"));
                assertThatThrownBy(his::listBuckets).isInstanceOf(S3Exception.class);
            }
        }
    }

    @Test
    void aMemberCreatesOnlyTheBucketsThatItsPolicyAllows() {
        AccessKey key = user("ann");
        root.attachUserPolicy(
                b -> b.userName("ann").policyArn("arn:aws:iam::aws:policy/read-write:photos"));
        try (S3Client ann = s3(key);
                S3Client ben = s3(user("ben"));
                S3Client writer = s3(writer("cat"));
                StsClient sts = sts(longTermCredentials(key))) {
            LoopbackGateway.denied(() -> ann.createBucket(b -> b.bucket("other")));
            for (Consumer<CreateBucketRequest.Builder> setting :
                    List.<Consumer<CreateBucketRequest.Builder>>of(
                            b -> b.acl("public-read"),
                            b -> b.objectLockEnabledForBucket(true),
                            b -> b.objectOwnership("ObjectWriter"))) {
                LoopbackGateway.denied(
                        () -> ann.createBucket(setting.andThen(b -> b.bucket("photos"))));
            }
            ann.createBucket(b -> b.bucket("photos"));
            writer.createBucket(b -> b.bucket("other"));
            LoopbackGateway.denied(() -> ann.putBucketPolicy(b -> b.bucket("photos").policy("{}")));
            LoopbackGateway.denied(() -> ann.deleteBucket(b -> b.bucket("photos")));
            assertThat(writer.getBucketAcl(b -> b.bucket("photos")).owner().id())
                    .isEqualTo(ROOT.ownerId());
            assertThat(ann.listBuckets().buckets())
                    .extracting(Bucket::name)
                    .containsExactly("photos");
            assertThat(ben.listBuckets().buckets()).isEmpty();

            String id = root.getUser(b -> b.userName("ann")).user().userId();
            assertThat(sts.getCallerIdentity().userId()).isEqualTo(id);
            assertThat(sts.getCallerIdentity().account()).isEqualTo(AccountId.of(ROOT.ownerId()));
            String upload = ann.createMultipartUpload(b -> b.bucket("photos").key("k")).uploadId();
            var parts = ann.listParts(b -> b.bucket("photos").key("k").uploadId(upload));
            assertThat(parts.initiator().id()).isEqualTo(id);
            assertThat(parts.owner().id()).isEqualTo(ROOT.ownerId());
        }
    }

    @Test
    void aNewUserDoesNotInheritTheGrantsToItsName() {
        String policy =
                """
                {"Statement": {"Effect": "Allow", "Principal": {"AWS": "%s"},
                 "Action": "s3:GetObject", "Resource": "arn:aws:s3:::of-alice/*"}}
                """
                        .formatted(AccountId.iamArn(ROOT.ownerId(), "user/bob"));
        try (S3Client hers = s3(writer("alice"))) {
            hers.createBucket(b -> b.bucket("of-alice"));
            hers.putObject(b -> b.bucket("of-alice").key("k"), RequestBody.fromString("hers"));
            Runnable share = () -> hers.putBucketPolicy(b -> b.bucket("of-alice").policy(policy));
            LoopbackGateway.rejected(400, "MalformedPolicy", share::run);
            AccessKey first = user("bob");
            share.run();
            try (S3Client his = s3(first)) {
                allowed(his);
                assertThat(his.listBuckets().buckets()).hasSize(1);
            }
            root.deleteAccessKey(b -> b.userName("bob").accessKeyId(first.accessKeyId()));
            root.deleteUser(b -> b.userName("bob"));
            try (S3Client his = s3(user("bob"))) {
                denied(his);
                assertThat(his.listBuckets().buckets()).isEmpty();
                share.run();
                allowed(his);
            }
        }
    }

    @Test
    void trustInTheAccountNeedsAnAllowAndTrustInANameNeedsItsHolder() {
        AccessKey bob = user("bob");
        Function<String, Role> trusting =
                who -> {
                    String document =
                            "{\"Statement\":{\"Effect\":\"Allow\",\"Principal\":{\"AWS\":\"%s\"},\"Action\":\"sts:AssumeRole\"}}"
                                    .formatted(AccountId.iamArn(ROOT.ownerId(), who));
                    String name = who.replace('/', '-');
                    return root.createRole(b -> b.roleName(name).assumeRolePolicyDocument(document))
                            .role();
                };
        rejected("MalformedPolicyDocument", () -> trusting.apply("user/nobody"));
        Role ofAccount = trusting.apply("root");
        Role ofBob = trusting.apply("user/bob");
        assertThat(mayAssume(bob, ofAccount)).isFalse();
        assertThat(mayAssume(bob, ofBob)).isTrue();

        root.deleteAccessKey(b -> b.userName("bob").accessKeyId(bob.accessKeyId()));
        root.deleteUser(b -> b.userName("bob"));
        AccessKey again = user("bob");
        String assume = READS.replace("s3:Get*", "sts:AssumeRole");
        root.putUserPolicy(b -> b.userName("bob").policyName("p").policyDocument(assume));
        assertThat(mayAssume(again, ofAccount)).isTrue();
        assertThat(mayAssume(again, ofBob)).isFalse();
    }

    private boolean mayAssume(AccessKey key, Role role) {
        try (StsClient sts = sts(longTermCredentials(key))) {
            sts.assumeRole(b -> b.roleArn(role.arn()).roleSessionName("s1"));
            return true;
        } catch (StsException e) {
            assertThat(e.awsErrorDetails().errorCode()).isEqualTo("AccessDenied");
            return false;
        }
    }

    @Test
    void rejectsUnsupportedRequests() throws Exception {
        rejected("InvalidAction", () -> root.listSAMLProviders());
        rejected("InvalidInput", () -> root.createUser(b -> b.userName("a").path("/x")));
        rejected(
                "InvalidInput",
                () ->
                        root.createUser(b ->
                                b.userName("a").permissionsBoundary("arn:aws:iam::aws:policy/x")));
        rejected("ValidationError", () -> root.listUsers(b -> b.maxItems(5_000)));
        try (HttpClient anonymous = HttpClient.newHttpClient()) {
            for (String form :
                    List.of("", "Action=ListUsers&Version=2010-05-08", "x".repeat(70_000))) {
                HttpResponse<String> response =
                        anonymous.send(
                                HttpRequest.newBuilder(endpoint())
                                        .POST(BodyPublishers.ofString(form))
                                        .build(),
                                BodyHandlers.ofString());
                assertThat(response.statusCode()).isBetween(400, 403);
                assertThat(response.body()).contains("<ErrorResponse", "<RequestId>");
            }
        }
    }

    @Test
    void trustedWebIdentityTokenNeedsNoAccessKey() {
        String trust =
                """
                {"Statement":{"Effect":"Allow","Principal":{"Federated":"%s"},\
                "Action":"sts:AssumeRoleWithWebIdentity",\
                "Condition":{"StringLike":{"%s:sub":"job-*"}}}}\
                """
                        .formatted(
                                "arn:aws:iam::root-id:oidc-provider/" + issuer.provider(),
                                issuer.provider());
        Role role = root.createRole(b -> b.roleName("job").assumeRolePolicyDocument(trust)).role();
        root.putRolePolicy(b -> b.roleName("job").policyName("reads").policyDocument(READS));
        try (StsClient sts =
                        StsClient.builder()
                                .endpointOverride(endpoint())
                                .region(Region.US_EAST_1)
                                .credentialsProvider(AnonymousCredentialsProvider.create())
                                .build();
                S3Client hers = s3(writer("alice"))) {
            hers.createBucket(b -> b.bucket("of-alice"));
            hers.putObject(b -> b.bucket("of-alice").key("k"), RequestBody.fromString("hers"));
            AssumeRoleWithWebIdentityResponse assumed =
                    assume(sts, role, issuer.token("job-7", "storage", 5));
            assertThat(assumed.subjectFromWebIdentityToken()).isEqualTo("job-7");
            try (S3Client job = s3(assumed.credentials())) {
                allowed(job);
                root.deleteRolePolicy(b -> b.roleName("job").policyName("reads"));
                denied(job);
            }
            assertThatThrownBy(() -> assume(sts, role, issuer.token("root", "storage", 5)))
                    .isInstanceOfSatisfying(
                            StsException.class,
                            e ->
                                    assertThat(e.awsErrorDetails().errorCode())
                                            .isEqualTo("AccessDenied"));
            assertThatThrownBy(() -> assume(sts, role, issuer.token("job-7", "else", 5)))
                    .isInstanceOf(InvalidIdentityTokenException.class);
        }
    }

    private static AssumeRoleWithWebIdentityResponse assume(
            StsClient sts, Role role, String token) {
        return sts.assumeRoleWithWebIdentity(
                b -> b.roleArn(role.arn()).roleSessionName("s1").webIdentityToken(token));
    }
}
