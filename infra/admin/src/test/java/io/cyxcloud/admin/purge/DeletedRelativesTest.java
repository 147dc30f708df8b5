package io.cyxcloud.admin.purge;

import static io.cyxcloud.admin.Accounts.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.admin.Accounts;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.bucket.BucketRoutes;
import io.cyxcloud.admin.bucket.S3Permissions;
import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.PurgeObject;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.clone.Clones;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Purges a key next to a deleted fork or source, through the real folds. */
class DeletedRelativesTest {
    private static final Caller ROOT = Caller.operator();
    private static final Caller DEVELOPER =
            member(
                    "{'Effect':'Allow','Action':'admin:PurgeObject','Resource':'arn:aws:s3:::dev/*'}");
    private static final String DENY =
            "{'Effect':'Deny','Principal':'*','Action':'s3:DeleteObject','Resource':'arn:aws:s3:::prod/*'}";

    private final Accounts accounts = new Accounts();
    private final Metadata metadata = accounts.metadata;

    @Test
    void anObjectThatWasNeverInTheForkStaysInTheDeletedSource() {
        BucketRow prod = source();
        BucketRow dev = fork(prod);
        accounts.put(prod, "later", Map.of());
        remove(prod, "k", "later");

        for (Caller caller : List.of(DEVELOPER, ROOT)) {
            assertThatThrownBy(() -> purge(caller, dev, "later"))
                    .hasMessageContaining("nothing was purged");
        }
        assertUndeletable(prod, "later");
    }

    @Test
    void aSharedVersionStaysWhereTheCallerMayNotPurge() {
        BucketRow prod = source();
        BucketRow dev = fork(prod);
        remove(prod, "k");

        assertSpared(purge(DEVELOPER, dev, "k"), prod);
    }

    @Test
    void aDenyInTheDeletedSourceBindsRoot() {
        BucketRow prod = source(DENY);
        BucketRow dev = fork(prod);
        remove(prod, "k");

        assertSpared(purge(ROOT, dev, "k"), prod);
    }

    @Test
    void aDeletedForkKeepsItsOwnObject() {
        BucketRow prod = source();
        BucketRow dev = fork(prod);
        accounts.put(dev, "k", Map.of());
        remove(dev, "k");

        assertSpared(purge(ROOT, prod, "k"), dev);
        assertThat(purge(ROOT, dev, "k").holders()).isEmpty();
        assertThat(deletedKeys(dev)).isEmpty();
    }

    @Test
    void aDeletedForkLosesTheSharedVersion() {
        BucketRow prod = source();
        accounts.put(prod, "kept", Map.of());
        BucketRow dev = fork(prod);
        remove(dev, "k", "kept");

        DeletedRelatives relatives = purge(ROOT, prod, "k");

        assertThat(relatives.purged()).containsExactly("dev");
        assertThat(relatives.holders()).isEmpty();
        assertThat(deletedKeys(dev)).containsExactly("kept");
    }

    private void assertSpared(DeletedRelatives relatives, BucketRow bucket) {
        assertThat(relatives.purged()).isEmpty();
        assertThat(relatives.holders()).containsExactly(bucket.name());
        assertUndeletable(bucket, "k");
    }

    private void assertUndeletable(BucketRow bucket, String key) {
        assertThat(deletedKeys(bucket)).contains(key);
        assertThat(metadata.purgedMs(bucket.bucket(), key)).isZero();
    }

    private List<String> deletedKeys(BucketRow bucket) {
        var query = new ListQuery(bucket.bucket(), "", "", "", 10);
        return metadata.listDeleted(query, 0, false).entries().stream()
                .map(ListedObject::key)
                .toList();
    }

    private DeletedRelatives purge(Caller caller, BucketRow bucket, String key) {
        List<S3Permissions> reached = List.of(accounts.permissions(caller, bucket));
        List<S3Permissions> related =
                DeletedRelatives.find(metadata, reached).stream()
                        .map(one -> accounts.permissions(caller, one))
                        .toList();
        var relatives = new DeletedRelatives(metadata, related, key);
        var request = new PurgeApi.Request(bucket.name(), key, null, null, false, false);
        PurgeRoutes.execute(
                metadata,
                new PurgeObject(
                        id(),
                        bucket.bucket(),
                        key,
                        null,
                        "",
                        false,
                        RequestOrigin.UNKNOWN,
                        relatives.purgeableBy(caller)),
                reached,
                one -> PurgeRoutes.authorize(caller, one, request));
        return relatives;
    }

    private BucketRow source(String... statements) {
        BucketRow prod = accounts.create("prod", Accounts.ROOT, statements);
        accounts.put(prod, "k", Map.of());
        return prod;
    }

    private BucketRow fork(BucketRow source) {
        BucketId fork = new Clones(metadata).fork(source.bucket(), null, "dev");
        var _ = metadata.execute(new CreateBucket(id(), "dev", fork, Accounts.ROOT, "", 1));
        return BucketRoutes.require(metadata, "dev");
    }

    private void remove(BucketRow bucket, String... keys) {
        for (String key : keys) {
            var _ =
                    metadata.execute(
                            new DeleteObject(
                                    id(), bucket.bucket(), key, new Always(), 1, null, false));
        }
        accounts.delete(bucket);
    }

    private static CommandId id() {
        return new CommandId(UUID.randomUUID());
    }
}
