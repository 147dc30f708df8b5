package io.cyxcloud.placement.client;

import io.cyxcloud.events.bucket.BucketCommand.ConfirmBucketRules;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.object.ObjectCommand.ApplyBucketRules;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.MetadataQuery.FindSetting;
import io.cyxcloud.placement.api.query.MetadataResponse.SettingResponse;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.SettingRow;
import io.cyxcloud.placement.client.routing.CommandExecutor;
import io.cyxcloud.placement.client.routing.Deadline;
import io.cyxcloud.placement.client.routing.RetryingQueryClient;
import java.time.Clock;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Broadcasts a bucket's rules, including its lifecycle and notification configuration, to every
 * object partition. The broadcast is idempotent, because partitions keep the highest revision. Any
 * client completes an unconfirmed broadcast before it returns the rules. A write that starts after
 * any client has seen the rules is therefore decided by them.
 */
final class BucketRulesBroadcast {
    private final RetryingQueryClient client;
    private final CommandExecutor commands;
    private final Clock clock;

    BucketRulesBroadcast(RetryingQueryClient client, CommandExecutor commands, Clock clock) {
        this.client = client;
        this.commands = commands;
        this.clock = clock;
    }

    /** Blocks until every partition has the bucket's rules. */
    void ensure(BucketRow row, Deadline deadline) {
        if (row.isAnnounced()) {
            return;
        }
        Bytes lifecycle = setting(row.name(), BucketSetting.LIFECYCLE, deadline);
        Bytes notifications = setting(row.name(), BucketSetting.NOTIFICATION, deadline);
        var apply =
                new ApplyBucketRules(
                        newId(),
                        row.bucket(),
                        row.rules(),
                        lifecycle == null
                                ? null
                                : LifecycleDocument.read(lifecycle).withBucketName(row.name()),
                        notifications == null ? null : NotificationDocument.read(notifications));
        for (ObjectReply reply : commands.executeInAll(apply, deadline)) {
            if (reply instanceof ObjectRejected rejected) {
                throw new MetadataUnavailableException(
                        "a partition rejected the bucket's rules: " + rejected.detail());
            }
        }
        var _ =
                commands.execute(
                        new ConfirmBucketRules(
                                newId(),
                                row.name(),
                                row.bucket(),
                                row.rules().revision(),
                                clock.millis()),
                        deadline);
    }

    /**
     * Reads a setting that is at least as new as the bucket row. A newer setting has a higher
     * revision, which is also broadcast before any client reports it as effective.
     */
    private @Nullable Bytes setting(String name, BucketSetting setting, Deadline deadline) {
        SettingRow row =
                client.query(new FindSetting(name, setting, null), SettingResponse.class, deadline)
                        .row();
        return row == null ? null : row.document();
    }

    private static CommandId newId() {
        return new CommandId(UUID.randomUUID());
    }
}
