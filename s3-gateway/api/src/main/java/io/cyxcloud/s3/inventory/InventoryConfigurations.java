package io.cyxcloud.s3.inventory;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.auth.RequiredPermission;
import io.cyxcloud.s3.delivery.DeliveryTarget;
import io.cyxcloud.s3.inventory.core.BucketInventories;
import io.cyxcloud.s3.inventory.core.BucketInventories.StoredConfiguration;
import io.cyxcloud.s3.inventory.core.Inventory;
import io.cyxcloud.s3.inventory.core.InventoryConfiguration;
import io.cyxcloud.s3.inventory.core.InventorySchedule;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.BucketSettingHandler;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Handles GetBucketInventoryConfiguration, ListBucketInventoryConfigurations,
 * PutBucketInventoryConfiguration and DeleteBucketInventoryConfiguration.
 */
public final class InventoryConfigurations implements OperationHandler {
    private static final int DOCUMENT_BYTES_MAX = 16 << 10;

    @Override
    public Reply handle(S3Call call) throws IOException {
        String id = call.query().first("id");
        BucketRow bucket = call.bucketRow();
        if (id == null) {
            return Reply.xml(of(call, bucket).toListXml());
        }
        return switch (call.head().method()) {
            case "PUT" -> put(call, bucket, id);
            case "DELETE" -> {
                change(
                        call,
                        bucket,
                        before -> {
                            var _ = required(before, id);
                            return before.without(id);
                        });
                yield Reply.empty(204);
            }
            default -> Reply.xml(required(of(call, bucket), id).configuration().document());
        };
    }

    private static Reply put(S3Call call, BucketRow bucket, String id) throws IOException {
        InventoryConfiguration configuration =
                InventoryConfiguration.parse(call.document(DOCUMENT_BYTES_MAX));
        if (!configuration.id().equals(id)) {
            throw S3Error.INVALID_ARGUMENT
                    .failure("The id in the request does not match the id in the configuration")
                    .withArgument("id", id);
        }
        var listing =
                RequiredPermission.forListing(
                        configuration.allVersions()
                                ? Action.LIST_BUCKET_VERSIONS
                                : Action.LIST_BUCKET,
                        Objects.requireNonNullElse(configuration.prefix(), ""));
        if (!call.authorizer().allows(bucket, List.of(listing))) {
            throw S3Error.ACCESS_DENIED.failure(
                    "Access Denied. An inventory needs %s for its prefix."
                            .formatted(listing.action().policyName()));
        }
        var _ =
                DeliveryTarget.require(
                        call,
                        bucket,
                        configuration.targetBucket(),
                        Inventory.keyPrefix(bucket.name(), configuration),
                        S3Error.INVALID_S3_DESTINATION_BUCKET);
        change(
                call,
                bucket,
                before -> {
                    BucketInventories after =
                            before.with(configuration, call.backend().nowMs().getAsLong());
                    if (after.byId().size() > BucketInventories.COUNT_MAX) {
                        throw S3Error.TOO_MANY_CONFIGURATIONS.failure();
                    }
                    return after;
                });
        return Reply.empty(200);
    }

    private static StoredConfiguration required(BucketInventories inventories, String id) {
        StoredConfiguration stored = inventories.byId().get(id);
        if (stored == null) {
            throw S3Error.NO_SUCH_CONFIGURATION.failure();
        }
        return stored;
    }

    private static BucketInventories of(S3Call call, BucketRow bucket) {
        return call.backend()
                .metadata()
                .setting(bucket.name(), BucketSetting.INVENTORY)
                .map(row -> BucketInventories.decode(row.document()))
                .orElse(BucketInventories.NONE);
    }

    /**
     * Applies a change with compare-and-set. All configurations share one setting, so a plain write
     * could lose a concurrent change.
     */
    private static void change(
            S3Call call, BucketRow first, UnaryOperator<BucketInventories> change) {
        BucketSettingHandler.update(
                call,
                first,
                BucketSetting.INVENTORY,
                List.of(InventorySchedule.INDEX_KEY),
                bucket -> Optional.ofNullable(change.apply(of(call, bucket)).encode()));
    }
}
