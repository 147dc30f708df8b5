package io.cyxcloud.admin.purge;

import static io.cyxcloud.admin.Accounts.allow;
import static io.cyxcloud.admin.Accounts.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.admin.Accounts;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.bucket.S3Permissions;
import io.cyxcloud.events.object.ObjectCommand.PurgeObject;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.DeletedBucket;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the authorization of a purge. */
class PurgeRoutesTest {
    private static final Caller ROOT = Caller.operator();
    private static final String DENY =
            "{'Effect':'Deny','Principal':'*','Action':'s3:DeleteObjectVersion','Resource':'arn:aws:s3:::photos/k','Condition':{'StringEquals':{'s3:VersionId':'%s'}}}";

    private final Accounts accounts = new Accounts();

    private static PurgeApi.Request request(@Nullable String version) {
        return new PurgeApi.Request("photos", "k", version, null, false, false);
    }

    @Test
    void aDenyOnOneVersionRefusesAPurgeOfAll() {
        S3Permissions permissions =
                accounts.permissions(
                        ROOT, accounts.create("photos", Accounts.ROOT, DENY.formatted("other")));

        assertThatThrownBy(() -> PurgeRoutes.authorize(ROOT, permissions, request(null)))
                .hasMessageContaining("s3:DeleteObjectVersion");
        PurgeRoutes.authorize(ROOT, permissions, request("null"));
    }

    @Test
    void aWildcardDoesNotReachATenantsDeletedBucket() {
        DeletedBucket deleted = accounts.delete(accounts.create("photos", Accounts.TENANT));
        Caller wildcard = member(allow("admin:PurgeObject"));
        S3Permissions permissions = accounts.permissions(wildcard, deleted);
        assertThatThrownBy(() -> PurgeRoutes.authorize(wildcard, permissions, request(null)))
                .hasMessageContaining("admin:PurgeObject");

        BucketRow live = accounts.create("photos", Accounts.ROOT);
        assertThat(PurgeRoutes.earlier(wildcard, live, List.of(deleted))).isEmpty();
        assertThat(PurgeRoutes.earlier(member("administrator"), live, List.of(deleted))).hasSize(1);
    }

    @Test
    void anEarlierBucketsPolicyProtectsOnlyThatBucket() {
        DeletedBucket deleted =
                accounts.delete(accounts.create("photos", Accounts.ROOT, DENY.formatted("null")));
        BucketRow live = accounts.create("photos", Accounts.ROOT);
        accounts.put(live, "k", Map.of());
        var id = new CommandId(UUID.randomUUID());
        var command =
                new PurgeObject(
                        id, live.bucket(), "k", null, "", false, RequestOrigin.UNKNOWN, List.of());
        var reached =
                List.of(accounts.permissions(ROOT, live), accounts.permissions(ROOT, deleted));

        assertThatThrownBy(() ->
                        PurgeRoutes.execute(
                                accounts.metadata,
                                command,
                                reached,
                                one -> PurgeRoutes.authorize(ROOT, one, request(null))))
                .hasMessageContainingAll("incomplete", "s3:DeleteObjectVersion");
        assertThat(accounts.metadata.object(live.bucket(), "k")).isEmpty();
    }
}
