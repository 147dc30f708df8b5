package io.cyxcloud.s3.policy.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityLabels;
import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.Grant;
import io.cyxcloud.events.object.Permission;
import io.cyxcloud.s3.acl.core.Ownership;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Decision tables for accounts. Ann is a member of root's account, and so are her successor with
 * the same name and a role with that name. Tom is a tenant. The bucket is {@code bkt}.
 */
class BucketAccessTest {
    private static final String ROOT = "0".repeat(64);
    private static final String ANN = "a".repeat(64);
    private static final String TOM = "f".repeat(64);
    private static final Map<String, String> IDS = Map.of("root", ROOT, "ann", ANN, "tom", TOM);
    private static final AccountMembers MEMBERS =
            new AccountMembers(ROOT, Map.of(Entity.user("ann"), ANN));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # sender  | owner | identity policy       | bucket policy  | action             | reason
                    ann       | root  |                       |                | GetObject          | NO_ALLOW
                    ann       | root  | read-write            |                | GetObject          | IDENTITY_ALLOWS
                    ann       | root  | read-write:cat        |                | GetObject          | NO_ALLOW
                    ann       | root  | read-write:bkt        |                | PutBucketPolicy    | NO_ALLOW
                    ann       | root  | read-write:bkt        |                | PutBucketAcl       | NO_ALLOW
                    ann       | root  | read-write:bkt        |                | PutObjectAcl       | NO_ALLOW
                    ann       | root  | Allow *               |                | PutBucketPolicy    | IDENTITY_ALLOWS
                    ann       | root  | Allow *               | Deny *         | PutBucketPolicy    | POLICY_DENIES
                    ann       | root  |                       | Allow user/ann | PutBucketPolicy    | POLICY_CANNOT_GRANT
                    ann       | root  |                       | Allow *        | GetObject          | POLICY_ALLOWS
                    ann       | root  |                       | Allow user/ann | GetObject          | POLICY_ALLOWS
                    ann       | root  |                       | Allow ann      | GetObject          | POLICY_ALLOWS
                    successor | root  |                       | Allow user/ann | GetObject          | NO_ALLOW
                    successor | root  | Allow *               | Deny user/ann  | GetObject          | POLICY_DENIES
                    role      | root  |                       | Allow user/ann | GetObject          | NO_ALLOW
                    role      | root  | Allow *               | Deny user/ann  | GetObject          | IDENTITY_ALLOWS
                    ann       | root  |                       | Allow root     | GetObject          | NO_ALLOW
                    ann       | root  | Allow *               | Deny root      | GetObject          | POLICY_DENIES
                    ann       | root  | Deny *                | Allow user/ann | GetObject          | IDENTITY_DENIES
                    ann       | root  | Allow *               | Not user/ann   | GetObject          | IDENTITY_ALLOWS
                    successor | root  | Allow *               | Not user/ann   | GetObject          | POLICY_DENIES
                    ann       | root  | Allow *               | Not root       | GetObject          | POLICY_DENIES
                    ann       | tom   | read-write            |                | GetObject          | OTHER_ACCOUNT
                    ann       | tom   | Allow b*              |                | GetObject          | OTHER_ACCOUNT
                    ann       | tom   | Allow b?t/*           |                | GetObject          | OTHER_ACCOUNT
                    ann       | tom   | Allow ${aws:userid}/* |                | GetObject          | OTHER_ACCOUNT
                    ann       | tom   | Allow bkt/other */k   |                | GetObject          | OTHER_ACCOUNT
                    ann       | tom   | Allow bkt/*           |                | GetObject          | IDENTITY_ALLOWS
                    ann       | tom   | read-write:bkt        |                | ListBucket         | IDENTITY_ALLOWS
                    ann       | tom   | administrator         |                | GetObject          | IDENTITY_ALLOWS
                    ann       | tom   | administrator         | Deny *         | GetObject          | POLICY_DENIES
                    ann       | tom   |                       | Allow root     | GetObject          | NO_ALLOW
                    ann       | tom   | read-write            | Allow root     | GetObject          | POLICY_ALLOWS
                    ann       | tom   |                       | Allow user/ann | GetObject          | POLICY_ALLOWS
                    ann       | tom   | Deny *                | Allow user/ann | GetObject          | IDENTITY_DENIES
                    tom       | tom   |                       |                | GetObject          | OWNER
                    tom       | tom   |                       | Deny *         | GetObject          | POLICY_DENIES
                    tom       | tom   |                       | Deny *         | PutBucketPolicy    | OWNER
                    tom       | root  | read-write            |                | GetObject          | OTHER_ACCOUNT
                    tom       | root  | read-write:bkt        |                | GetObject          | IDENTITY_ALLOWS
                    tom       | root  |                       | Allow tom      | GetObject          | POLICY_ALLOWS
                    tom       | root  |                       | Allow root     | GetObject          | NO_ALLOW
                    root      | tom   |                       |                | GetObject          | ROOT
                    root      | root  |                       | Deny *         | DeleteObject       | POLICY_DENIES
                    root      | tom   |                       | Deny root      | DeleteObject       | POLICY_DENIES
                    root      | root  |                       | Not user/ann   | DeleteObject       | POLICY_DENIES
                    root      | root  |                       | Not root       | DeleteObject       | ROOT
                    root      | root  |                       | Deny user/ann  | DeleteObject       | ROOT
                    root      | tom   |                       | Deny *         | GetBucketPolicy    | ROOT
                    root      | tom   |                       | Deny *         | PutBucketPolicy    | ROOT
                    root      | root  |                       | Deny *         | DeleteBucketPolicy | ROOT
                    """)
    void decidesByPolicies(
            String sender,
            String owner,
            @Nullable String identity,
            @Nullable String policy,
            String action,
            BucketAccess.Reason reason) {
        PolicyRequest request = request(sender, identity, action);
        var access = new BucketAccess(policy(policy), false, BucketAcls.none(id(owner)), List.of());
        assertThat(access.decide(id(owner).equals(request.requester().account()), request))
                .isEqualTo(reason);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # sender | bucket's owner | object's owner | grantee  | identity policy | action                   | allowed
                    ann      | root           | root           | root     |                 | GetObject                | false
                    ann      | root           | root           | root     |                 | AbortMultipartUpload     | false
                    ann      | root           | root           | root     |                 | ListMultipartUploadParts | false
                    ann      | root           | root           | root     | read-write      | AbortMultipartUpload     | true
                    ann      | root           | root           | AllUsers |                 | GetObject                | true
                    ann      | root           | tom            | tom      | read-only       | GetObject                | true
                    ann      | tom            | tom            | root     |                 | GetObject                | false
                    ann      | tom            | tom            | root     | read-only       | GetObject                | true
                    ann      | tom            | tom            | tom      | read-only       | GetObject                | false
                    ann      | tom            | root           | root     |                 | AbortMultipartUpload     | false
                    ann      | tom            | root           | root     | read-write      | AbortMultipartUpload     | true
                    tom      | root           | tom            | tom      |                 | AbortMultipartUpload     | true
                    tom      | root           | root           | root     | read-write      | ListMultipartUploadParts | false
                    root     | tom            | tom            | tom      |                 | GetObject                | true
                    """)
    void decidesByOwnersAndAcls(
            String sender,
            String owner,
            String objectOwner,
            String grantee,
            @Nullable String identity,
            String action,
            boolean allowed) {
        PolicyRequest request = request(sender, identity, action);
        var acls =
                new BucketAcls(id(owner), Ownership.OBJECT_WRITER, Acl.ofOwner(id(owner)), false);
        var acl =
                new Acl(id(objectOwner), List.of(new Grant(id(grantee), Permission.FULL_CONTROL)));
        boolean inAccount = id(owner).equals(request.requester().account());
        assertThat(
                        new BucketAccess(null, false, acls, List.of())
                                .decideAfterLookup(inAccount, request, acl, false)
                                .allows())
                .isEqualTo(allowed);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ann  |                | CreateBucket     | false
                    role |                | CreateBucket     | false
                    ann  | read-only      | CreateBucket     | false
                    ann  | read-write:cat | CreateBucket     | false
                    ann  | read-write:bkt | CreateBucket     | true
                    ann  | read-write     | PutBucketAcl     | false
                    ann  |                | ListAllMyBuckets | true
                    ann  | Deny *         | ListAllMyBuckets | false
                    tom  |                | CreateBucket     | true
                    tom  | Deny *         | CreateBucket     | false
                    """)
    void decidesWithoutBucket(
            String sender, @Nullable String identity, String action, boolean allowed) {
        assertThat(BucketAccess.decideWithoutBucket(request(sender, identity, action)).allows())
                .isEqualTo(allowed);
    }

    private static String id(String name) {
        return IDS.getOrDefault(name, name);
    }

    private static PolicyRequest request(String sender, @Nullable String identity, String name) {
        Action action = Action.named("s3:" + name).orElseThrow();
        var requester =
                new Requester(
                        id(sender),
                        sender.equals("tom") ? TOM : ROOT,
                        switch (sender) {
                            case "root", "role" -> "";
                            case "successor" -> "ann";
                            default -> sender;
                        },
                        sender.equals("role") ? "ann" : "",
                        identity(identity),
                        EntityLabels.NONE,
                        0,
                        sender.equals("root"));
        // Every variable expands to the bucket's name.
        return new PolicyRequest(
                requester,
                action,
                PolicyRequest.arn(action.onObject() ? "bkt/k" : "bkt"),
                (_, _) -> "bkt");
    }

    /** Parses the name of a built-in policy, or an effect on all S3 actions and its resources. */
    private static IdentityPolicies identity(@Nullable String text) {
        if (text == null || !text.contains(" ")) {
            return new IdentityPolicyStore().ofPolicies(text == null ? List.of() : List.of(text));
        }
        String[] words = text.split(" ", 2);
        String resources = PolicyRequest.arn(words[1].replace(" ", "','" + PolicyRequest.arn("")));
        return new IdentityPolicies(
                IdentityPolicyParser.parse(
                        "{'Version':'2012-10-17','Statement':{'Effect':'%s','Action':'s3:*','Resource':['%s']}}"
                                .formatted(words[0], resources)
                                .replace('\'', '"')),
                List.of());
    }

    /** Parses an effect, or Not for a Deny with NotPrincipal, and a principal. */
    private static @Nullable BucketPolicy policy(@Nullable String text) {
        if (text == null) {
            return null;
        }
        String[] words = text.split(" ", 2);
        BucketPolicy policy =
                BucketPolicy.parse(
                        "{'Statement':{'Effect':'%s','%s':{'AWS':'%s'},'Action':'s3:*','Resource':'arn:aws:s3:::b*'}}"
                                .formatted(
                                        words[0].equals("Allow") ? "Allow" : "Deny",
                                        words[0].equals("Not") ? "NotPrincipal" : "Principal",
                                        words[1].contains("/")
                                                ? AccountId.iamArn(ROOT, words[1])
                                                : id(words[1]))
                                .replace('\'', '"')
                                .getBytes(StandardCharsets.UTF_8),
                        "bkt");
        return policy.withIndexKeys(Sharing.indexKeys(policy, () -> MEMBERS));
    }
}
