package io.cyxcloud.placement.bucket;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.bucket.BucketCommand.UndeleteBucket;
import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.bucket.BucketEvent.BucketConfigured;
import io.cyxcloud.events.bucket.BucketEvent.BucketCreated;
import io.cyxcloud.events.bucket.BucketEvent.BucketDeleted;
import io.cyxcloud.events.bucket.BucketEvent.BucketDeletionCancelled;
import io.cyxcloud.events.bucket.BucketEvent.BucketDeletionStarted;
import io.cyxcloud.events.bucket.BucketEvent.BucketRulesAnnounced;
import io.cyxcloud.events.bucket.BucketEvent.BucketRulesChanged;
import io.cyxcloud.events.bucket.BucketEvent.BucketUndeleted;
import io.cyxcloud.events.bucket.BucketEvent.JobChanged;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.query.MetadataResponse.BucketsResponse;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.DeletedBucket;
import io.cyxcloud.placement.api.row.SettingRow;
import io.cyxcloud.placement.bucket.core.BucketDecider;
import io.cyxcloud.placement.bucket.core.BucketFold;
import io.cyxcloud.placement.runtime.core.Decision;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** Stores buckets and their configuration documents in {@link Rows}. */
public final class BucketTables {
    private static final AvroCodec<BucketRow> BUCKET = AvroCodec.strict(BucketRow.class);
    static final AvroCodec<SettingRow> SETTING = AvroCodec.strict(SettingRow.class);

    private final Rows rows;
    private final BucketIndex index;
    private final DeletedBuckets deleted;

    public BucketTables(Rows rows) {
        this.rows = rows;
        this.index = new BucketIndex(rows);
        this.deleted = new DeletedBuckets(rows);
    }

    @Nullable
    public BucketRow bucket(String name) {
        return rows.find(BUCKET, BucketKeys.bucket(name));
    }

    /** Returns the event that restores a bucket from its row; none for other rows. */
    public static List<BucketEvent> baseline(byte[] key, byte[] value) {
        if (key[0] != BucketKeys.bucket("").get()[0]) {
            return List.of();
        }
        BucketRow row = BUCKET.decode(value);
        return List.of(
                new BucketUndeleted(
                        row.lastCommand(),
                        row.name(),
                        row.bucket(),
                        row.owner(),
                        row.location(),
                        row.createdMs(),
                        row.rules(),
                        row.accessChangedMs(),
                        row.createdMs(),
                        RequestOrigin.UNKNOWN));
    }

    /** Returns the name of every bucket. */
    public Map<BucketId, String> names() {
        Map<BucketId, String> names = new HashMap<>();
        Bytes table = BucketKeys.bucket("");
        rows.scan(
                table,
                StoreKeys.after(table),
                (_, bytes) -> {
                    BucketRow row = BUCKET.decode(bytes);
                    names.put(row.bucket(), row.name());
                    return true;
                });
        return names;
    }

    @Nullable SettingRow setting(String name, BucketSetting setting) {
        return rows.find(SETTING, BucketKeys.setting(name, setting));
    }

    BucketsResponse buckets(FindBuckets query) {
        return index.page(query);
    }

    DeletedBuckets deleted() {
        return deleted;
    }

    /** Loads what a command needs, and decides it. {@link JobTable} has the rows of jobs. */
    Decision<BucketEvent, BucketReply> decide(BucketCommand command) {
        BucketRow row = bucket(command.name());
        if (row == null && command instanceof UndeleteBucket undo) {
            DeletedBucket found = deleted.find(undo.name(), undo.bucket());
            if (found != null) {
                return BucketDecider.undelete(
                        found,
                        deleted.settings(undo.bucket()),
                        index.count(found.row().owner()),
                        undo);
            }
        }
        return BucketDecider.decide(row, ownedCount(command), command);
    }

    /** Returns the owner's bucket count for a CreateBucket command, and 0 for other commands. */
    public long ownedCount(BucketCommand command) {
        return command instanceof CreateBucket create ? index.count(create.owner()) : 0;
    }

    /** Folds an event into the rows of its bucket. */
    public void store(BucketEvent event) {
        Bytes key = BucketKeys.bucket(event.name());
        BucketRow before = bucket(event.name());
        BucketFold.apply(before, event)
                .ifPresentOrElse(row -> rows.put(BUCKET, key, row), () -> rows.drop(key));
        switch (event) {
            case BucketConfigured configured -> storeSetting(configured);
            case BucketCreated created -> index.add(created.owner(), created.name());
            case BucketDeleted gone -> {
                BucketRow last = Objects.requireNonNull(before);
                index.remove(last.owner(), gone.name());
                List<JobKind> endedJobs = new JobTable(rows).dropAll(gone.name());
                deleted.add(
                        new DeletedBucket(last, gone.deletion(), gone.atMs(), endedJobs),
                        dropSettings(gone.name()));
            }
            case BucketUndeleted back -> {
                index.add(back.owner(), back.name());
                deleted.remove(Objects.requireNonNull(deleted.find(back.name(), back.bucket())));
            }
            case BucketDeletionStarted _,
                    BucketDeletionCancelled _,
                    BucketRulesChanged _,
                    BucketRulesAnnounced _,
                    JobChanged _ -> {}
        }
    }

    private void storeSetting(BucketConfigured configured) {
        Bytes key = BucketKeys.setting(configured.name(), configured.setting());
        SettingRow before = rows.find(SETTING, key);
        index.replaceKeys(
                configured.name(),
                before == null ? List.of() : before.indexKeys(),
                configured.document() == null ? List.of() : configured.indexKeys());
        if (configured.document() == null) {
            rows.drop(key);
        } else {
            rows.put(
                    SETTING,
                    key,
                    new SettingRow(
                            configured.setting(),
                            configured.document(),
                            configured.atMs(),
                            configured.indexKeys()));
        }
    }

    /** Returns the dropped settings. */
    private List<SettingRow> dropSettings(String name) {
        List<Bytes> keys = new ArrayList<>(); // At most one per kind of setting.
        Bytes prefix = BucketKeys.settings(name);
        rows.scan(prefix, StoreKeys.after(prefix), (key, _) -> keys.add(key));
        List<SettingRow> dropped = new ArrayList<>();
        for (Bytes key : keys) {
            dropped.add(Objects.requireNonNull(rows.find(SETTING, key)));
            index.replaceKeys(name, dropped.getLast().indexKeys(), List.of());
            rows.drop(key);
        }
        return dropped;
    }
}
