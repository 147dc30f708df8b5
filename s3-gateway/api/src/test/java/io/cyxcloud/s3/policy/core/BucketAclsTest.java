package io.cyxcloud.s3.policy.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.Grant;
import io.cyxcloud.events.object.Permission;
import io.cyxcloud.s3.acl.core.Ownership;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BucketAclsTest {
    private static final String ALICE = "a".repeat(64);
    private static final String BOB = "b".repeat(64);
    private static final Requester BOB_REQUESTER = new Requester(BOB, "bob");
    private static final BucketPolicy DENY_ALL = policy("Deny");
    private static final BucketPolicy ALLOW_ALL = policy("Allow");

    private static BucketPolicy policy(String effect) {
        byte[] document =
                ("{'Statement':[{'Effect':'"
                                + effect
                                + "','Principal':'*','Action':'s3:*',"
                                + "'Resource':['arn:aws:s3:::b','arn:aws:s3:::b/*']}]}")
                        .replace('\'', '"')
                        .getBytes(StandardCharsets.UTF_8);
        return BucketPolicy.parse(document, "b");
    }

    private static Acl list(String owner, String grantee, Permission permission) {
        return new Acl(owner, List.of(new Grant(grantee, permission)));
    }

    private static BucketAccess bucket(Ownership ownership, Acl list, boolean publicIgnored) {
        return new BucketAccess(
                null, false, new BucketAcls(ALICE, ownership, list, publicIgnored), List.of());
    }

    private static PolicyRequest request(Requester requester, Action action, boolean afterLookup) {
        String resource = action.onObject() ? "b/k" : "b";
        return new PolicyRequest(
                requester, action, PolicyRequest.arn(resource), (_, _) -> null, afterLookup);
    }

    private static boolean isAllowed(BucketAccess access, Requester requester, Action action) {
        return access.allows(false, List.of(request(requester, action, false)));
    }

    private static boolean isAllowedOnObject(
            BucketAccess access, Requester requester, Action action, @Nullable Acl list) {
        boolean owner = ALICE.equals(requester.ownerId());
        return access.decideAfterLookup(owner, request(requester, action, true), list, false)
                .allows();
    }

    @Test
    void bucketAclGrantsOnlyItsPermissions() {
        BucketAccess readable =
                bucket(Ownership.OBJECT_WRITER, list(ALICE, BOB, Permission.READ), false);
        assertThat(isAllowed(readable, BOB_REQUESTER, Action.LIST_BUCKET)).isTrue();
        assertThat(isAllowed(readable, BOB_REQUESTER, Action.GET_OBJECT)).isFalse();
        assertThat(isAllowed(readable, BOB_REQUESTER, Action.PUT_OBJECT)).isFalse();
        assertThat(isAllowed(readable, BOB_REQUESTER, Action.GET_BUCKET_ACL)).isFalse();
        assertThat(isAllowed(readable, Requester.ANONYMOUS, Action.LIST_BUCKET)).isFalse();

        BucketAccess all =
                bucket(Ownership.OBJECT_WRITER, list(ALICE, BOB, Permission.FULL_CONTROL), false);
        for (Action action :
                List.of(
                        Action.LIST_BUCKET_VERSIONS,
                        Action.PUT_OBJECT,
                        Action.DELETE_OBJECT,
                        Action.GET_BUCKET_ACL,
                        Action.PUT_BUCKET_ACL)) {
            assertThat(isAllowed(all, BOB_REQUESTER, action)).as(action.name()).isTrue();
        }
        for (Action action :
                List.of(
                        Action.DELETE_BUCKET,
                        Action.PUT_BUCKET_POLICY,
                        Action.DELETE_OBJECT_VERSION,
                        Action.PUT_OBJECT_TAGGING,
                        Action.BYPASS_GOVERNANCE_RETENTION)) {
            assertThat(isAllowed(all, BOB_REQUESTER, action)).as(action.name()).isFalse();
        }
        BucketAccess enforced =
                bucket(
                        Ownership.BUCKET_OWNER_ENFORCED,
                        list(ALICE, BOB, Permission.FULL_CONTROL),
                        false);
        assertThat(isAllowed(enforced, BOB_REQUESTER, Action.LIST_BUCKET)).isFalse();
    }

    @Test
    void groupGrantsCoverAllUsersOrAuthenticatedUsers() {
        BucketAccess open =
                bucket(
                        Ownership.OBJECT_WRITER,
                        list(ALICE, Grant.ALL_USERS, Permission.READ),
                        false);
        assertThat(isAllowed(open, Requester.ANONYMOUS, Action.LIST_BUCKET)).isTrue();
        assertThat(isAllowed(open, BOB_REQUESTER, Action.LIST_BUCKET)).isTrue();
        BucketAccess users =
                bucket(
                        Ownership.OBJECT_WRITER,
                        list(ALICE, Grant.AUTHENTICATED_USERS, Permission.READ),
                        false);
        assertThat(isAllowed(users, Requester.ANONYMOUS, Action.LIST_BUCKET)).isFalse();
        assertThat(isAllowed(users, BOB_REQUESTER, Action.LIST_BUCKET)).isTrue();
        assertThat(users.acls().isPublic()).isTrue();
        BucketAccess ignored =
                bucket(
                        Ownership.OBJECT_WRITER,
                        list(ALICE, Grant.AUTHENTICATED_USERS, Permission.READ),
                        true);
        assertThat(isAllowed(ignored, BOB_REQUESTER, Action.LIST_BUCKET)).isFalse();
        assertThat(ignored.acls().isPublic()).isFalse();
    }

    @Test
    void objectIsAccessibleToItsOwnerAndGrantees() {
        BucketAccess access = bucket(Ownership.OBJECT_WRITER, Acl.ofOwner(ALICE), false);
        Requester alice = new Requester(ALICE, "alice");
        Acl bobs = Acl.ofOwner(BOB);
        assertThat(isAllowedOnObject(access, alice, Action.GET_OBJECT, null)).isTrue();
        assertThat(isAllowedOnObject(access, BOB_REQUESTER, Action.GET_OBJECT, null)).isFalse();
        assertThat(isAllowedOnObject(access, alice, Action.GET_OBJECT, bobs)).isFalse();
        assertThat(isAllowedOnObject(access, BOB_REQUESTER, Action.PUT_OBJECT_ACL, bobs)).isTrue();
        Acl readable = list(BOB, ALICE, Permission.READ);
        assertThat(isAllowedOnObject(access, alice, Action.GET_OBJECT, readable)).isTrue();
        assertThat(isAllowedOnObject(access, alice, Action.GET_OBJECT_ACL, readable)).isFalse();
        PolicyRequest read = request(alice, Action.GET_OBJECT, true);
        assertThat(access.decideAfterLookup(true, read, readable, true).allows()).isFalse();

        BucketAccess enforced = bucket(Ownership.BUCKET_OWNER_ENFORCED, Acl.ofOwner(ALICE), false);
        assertThat(isAllowedOnObject(enforced, alice, Action.GET_OBJECT, bobs)).isTrue();
        assertThat(isAllowedOnObject(enforced, BOB_REQUESTER, Action.GET_OBJECT, bobs)).isFalse();
    }

    @Test
    void onlyReevaluatedActionsPassBeforeLookup() {
        BucketAccess access = bucket(Ownership.OBJECT_WRITER, Acl.ofOwner(ALICE), false);
        for (Action action :
                List.of(Action.GET_OBJECT, Action.PUT_OBJECT_ACL, Action.ABORT_MULTIPART_UPLOAD)) {
            assertThat(access.allows(false, List.of(request(BOB_REQUESTER, action, true))))
                    .isTrue();
            assertThat(access.allows(false, List.of(request(BOB_REQUESTER, action, false))))
                    .isFalse();
        }
        for (Action action : List.of(Action.GET_OBJECT_TAGGING, Action.GET_OBJECT_ATTRIBUTES)) {
            assertThat(access.allows(false, List.of(request(BOB_REQUESTER, action, true))))
                    .isFalse();
        }
        BucketAccess enforced = bucket(Ownership.BUCKET_OWNER_ENFORCED, Acl.ofOwner(ALICE), false);
        assertThat(enforced.allows(false, List.of(request(BOB_REQUESTER, Action.GET_OBJECT, true))))
                .isFalse();
    }

    @Test
    void policyOverridesAclsButCannotAllowOtherOwnersObjects() {
        Acl open = list(ALICE, Grant.ALL_USERS, Permission.FULL_CONTROL);
        BucketAcls acls = new BucketAcls(ALICE, Ownership.OBJECT_WRITER, open, false);
        BucketAccess denied = new BucketAccess(DENY_ALL, false, acls, List.of());
        assertThat(isAllowed(denied, BOB_REQUESTER, Action.LIST_BUCKET)).isFalse();
        assertThat(isAllowedOnObject(denied, BOB_REQUESTER, Action.GET_OBJECT, open)).isFalse();
        assertThat(new BucketAccess(DENY_ALL, true, acls, List.of()).allows(false, List.of()))
                .isTrue();

        BucketAccess allowed = new BucketAccess(ALLOW_ALL, false, acls, List.of());
        Acl of = Acl.ofOwner("c".repeat(64));
        assertThat(isAllowedOnObject(allowed, BOB_REQUESTER, Action.GET_OBJECT, null)).isTrue();
        assertThat(isAllowedOnObject(allowed, BOB_REQUESTER, Action.GET_OBJECT, of)).isFalse();
        BucketAccess restricted = new BucketAccess(ALLOW_ALL, true, acls, List.of());
        assertThat(isAllowedOnObject(restricted, BOB_REQUESTER, Action.GET_OBJECT, null)).isFalse();
        assertThat(isAllowed(restricted, BOB_REQUESTER, Action.LIST_BUCKET)).isTrue();
        assertThat(isAllowed(restricted, BOB_REQUESTER, Action.DELETE_BUCKET)).isFalse();
    }
}
