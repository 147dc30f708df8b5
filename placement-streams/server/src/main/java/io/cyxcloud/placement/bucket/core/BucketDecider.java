package io.cyxcloud.placement.bucket.core;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketCommand.BeginBucketDeletion;
import io.cyxcloud.events.bucket.BucketCommand.CancelBucketDeletion;
import io.cyxcloud.events.bucket.BucketCommand.ConfigureBucket;
import io.cyxcloud.events.bucket.BucketCommand.ConfirmBucketRules;
import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.bucket.BucketCommand.FinishBucketDeletion;
import io.cyxcloud.events.bucket.BucketCommand.ForExistingBucket;
import io.cyxcloud.events.bucket.BucketCommand.SaveJob;
import io.cyxcloud.events.bucket.BucketCommand.SetBucketVersioning;
import io.cyxcloud.events.bucket.BucketCommand.SetObjectLock;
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
import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.bucket.DefaultRetention;
import io.cyxcloud.events.bucket.InitialSetting;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.DeletionId;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.placement.api.query.BucketReply.BucketDone;
import io.cyxcloud.placement.api.query.BucketReply.BucketRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.BucketState.BucketDeleting;
import io.cyxcloud.placement.api.row.DeletedBucket;
import io.cyxcloud.placement.api.row.SettingRow;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides bucket commands against the row for the bucket's name. Only the most recently started
 * deletion may finish or be cancelled, so a superseded attempt is harmless. Each rule change gets
 * the next revision here, and object partitions keep the highest revision that they receive.
 */
public final class BucketDecider {
    /** The maximum length of a bucket name. The gateway enforces S3's other naming rules. */
    public static final int NAME_LENGTH_MAX = 255;

    private BucketDecider() {}

    /**
     * Decides one command.
     *
     * @param row the bucket with the command's name; null if there is none
     * @param ownedCount for a CreateBucket, the number of buckets that its owner has; otherwise
     *     unused
     */
    public static Decision<BucketEvent, BucketReply> decide(
            @Nullable BucketRow row, long ownedCount, BucketCommand command) {
        if (command.name().isEmpty() || command.name().length() > NAME_LENGTH_MAX) {
            return rejected(
                    Rejection.INVALID_ARGUMENT, "a bucket name must have 1 to 255 characters");
        }
        if (row == null) {
            return switch (command) {
                case CreateBucket create -> create(create, ownedCount);
                case BeginBucketDeletion _,
                        FinishBucketDeletion _,
                        CancelBucketDeletion _,
                        ConfigureBucket _,
                        SetBucketVersioning _,
                        SetObjectLock _,
                        ConfirmBucketRules _,
                        UndeleteBucket _,
                        SaveJob _ ->
                        rejected(Rejection.NO_SUCH_BUCKET, command.name());
            };
        }
        if (row.lastCommand().equals(command.commandId())) {
            return Decision.reply(new BucketDone(row));
        }
        if (command instanceof ForExistingBucket targeted
                && !targeted.bucket().equals(row.bucket())) {
            return rejected(
                    Rejection.NO_SUCH_BUCKET, command.name() + " now refers to a different bucket");
        }
        return switch (command) {
            case SaveJob _ -> throw new IllegalArgumentException("JobDecider decides jobs");
            case CreateBucket _, UndeleteBucket _ ->
                    rejected(Rejection.BUCKET_EXISTS, command.name());
            case ConfigureBucket configure -> configure(row, configure);
            case SetBucketVersioning set -> setVersioning(row, set);
            case SetObjectLock set -> setObjectLock(row, set);
            case ConfirmBucketRules confirm ->
                    confirm.bucket().equals(row.bucket())
                                    && confirm.revision() > row.announcedRevision()
                                    && confirm.revision() <= row.rules().revision()
                            ? accepted(
                                    row,
                                    new BucketRulesAnnounced(
                                            confirm.commandId(),
                                            row.name(),
                                            row.bucket(),
                                            confirm.revision(),
                                            confirm.atMs()))
                            : Decision.reply(new BucketDone(row));
            case BeginBucketDeletion begin ->
                    accepted(
                            row,
                            new BucketDeletionStarted(
                                    begin.commandId(),
                                    row.name(),
                                    row.bucket(),
                                    begin.deletion(),
                                    begin.atMs()));
            case FinishBucketDeletion finish ->
                    isCurrent(row, finish.deletion())
                            ? accepted(
                                    row,
                                    new BucketDeleted(
                                            finish.commandId(),
                                            row.name(),
                                            row.bucket(),
                                            finish.deletion(),
                                            finish.atMs(),
                                            finish.origin()))
                            : superseded(row);
            case CancelBucketDeletion cancel ->
                    isCurrent(row, cancel.deletion())
                            ? accepted(
                                    row,
                                    new BucketDeletionCancelled(
                                            cancel.commandId(),
                                            row.name(),
                                            row.bucket(),
                                            cancel.deletion(),
                                            cancel.atMs()))
                            : superseded(row);
        };
    }

    /**
     * Decides the undeletion of a bucket whose name is free. {@link #decide} rejects any other.
     *
     * <p>The bucket does not replicate, because the deletion has removed its target.
     *
     * @param settings those that the bucket had
     * @param ownedCount the number of buckets that its owner has
     */
    public static Decision<BucketEvent, BucketReply> undelete(
            DeletedBucket deleted,
            List<SettingRow> settings,
            long ownedCount,
            UndeleteBucket command) {
        BucketRow row = deleted.row();
        if (!deleted.deletion().equals(command.deletion())) {
            return superseded(row);
        }
        if (command.ownerBucketsMax() > 0 && ownedCount >= command.ownerBucketsMax()) {
            return tooMany(ownedCount, command.ownerBucketsMax());
        }
        BucketRules rules = row.rules();
        List<BucketEvent> events = new ArrayList<>();
        events.add(
                new BucketUndeleted(
                        command.commandId(),
                        row.name(),
                        row.bucket(),
                        row.owner(),
                        row.location(),
                        row.createdMs(),
                        new BucketRules(
                                rules.revision() + 1,
                                rules.versioning(),
                                rules.objectLock(),
                                rules.defaultRetention(),
                                false),
                        row.accessChangedMs(),
                        command.atMs(),
                        command.origin()));
        for (SettingRow one : settings) {
            if (one.setting() != BucketSetting.REPLICATION) {
                events.add(
                        new BucketConfigured(
                                command.commandId(),
                                row.name(),
                                row.bucket(),
                                one.setting(),
                                one.document(),
                                one.atMs(),
                                one.indexKeys(),
                                command.origin()));
            }
        }
        return accepted(null, events.toArray(BucketEvent[]::new));
    }

    private static Decision<BucketEvent, BucketReply> tooMany(long ownedCount, long limit) {
        return rejected(
                Rejection.TOO_MANY_BUCKETS,
                "You own " + ownedCount + " buckets and your limit is " + limit + ".");
    }

    private static Decision<BucketEvent, BucketReply> create(CreateBucket create, long ownedCount) {
        long limit = create.ownerBucketsMax();
        if (limit > 0 && ownedCount >= limit) {
            return tooMany(ownedCount, limit);
        }
        List<BucketEvent> events = new ArrayList<>(List.of(created(create)));
        BucketRow row = BucketFold.apply(null, events.getFirst()).orElseThrow();
        for (InitialSetting initial : create.settings()) {
            Decision<BucketEvent, BucketReply> configured =
                    configure(
                            row,
                            new ConfigureBucket(
                                    create.commandId(),
                                    create.name(),
                                    initial.setting(),
                                    initial.document(),
                                    create.atMs(),
                                    create.bucket(),
                                    null,
                                    initial.indexKeys(),
                                    create.origin()));
            if (!(configured.reply() instanceof BucketDone done)) {
                return configured;
            }
            row = done.row();
            events.addAll(configured.events());
        }
        return new Decision<>(events, new BucketDone(row));
    }

    private static Decision<BucketEvent, BucketReply> configure(
            BucketRow row, ConfigureBucket configure) {
        CommandId after = configure.expectedLastCommand();
        if (after != null && !after.equals(row.lastCommand())) {
            return rejected(
                    Rejection.PRECONDITION_FAILED, "the bucket was changed by another command");
        }
        Bytes document = configure.document();
        if (document != null && document.size() > BucketSetting.DOCUMENT_BYTES_MAX) {
            return rejected(
                    Rejection.INVALID_ARGUMENT,
                    "the document has %d bytes: expected at most %d"
                            .formatted(document.size(), BucketSetting.DOCUMENT_BYTES_MAX));
        }
        if (configure.indexKeys().size() > ConfigureBucket.INDEX_KEYS_MAX
                || configure.indexKeys().stream()
                        .anyMatch(key -> key.length() > ConfigureBucket.INDEX_KEY_CHARS_MAX)) {
            return rejected(Rejection.INVALID_ARGUMENT, "the index keys are too many or too long");
        }
        BucketConfigured configured =
                new BucketConfigured(
                        configure.commandId(),
                        row.name(),
                        row.bucket(),
                        configure.setting(),
                        document,
                        configure.atMs(),
                        configure.indexKeys(),
                        configure.origin());
        if (!isBroadcastToObjectPartitions(configure.setting())) {
            return accepted(row, configured);
        }
        BucketRules current = row.rules();
        boolean replicated =
                configure.setting() == BucketSetting.REPLICATION
                        ? document != null
                        : current.replicated();
        if (replicated && current.versioning() != BucketVersioning.ENABLED) {
            return rejected(
                    Rejection.INVALID_BUCKET_STATE,
                    "versioning must be enabled on the bucket to replicate it");
        }
        var next =
                new BucketRules(
                        current.revision() + 1,
                        current.versioning(),
                        current.objectLock(),
                        current.defaultRetention(),
                        replicated);
        return accepted(
                row,
                configured,
                new BucketRulesChanged(
                        configure.commandId(),
                        row.name(),
                        row.bucket(),
                        next,
                        configure.atMs(),
                        configure.origin()));
    }

    private static boolean isBroadcastToObjectPartitions(BucketSetting setting) {
        return setting == BucketSetting.LIFECYCLE
                || setting == BucketSetting.NOTIFICATION
                || setting == BucketSetting.REPLICATION;
    }

    private static Decision<BucketEvent, BucketReply> setVersioning(
            BucketRow row, SetBucketVersioning set) {
        BucketRules current = row.rules();
        if (set.versioning() == current.versioning()) {
            return Decision.reply(new BucketDone(row));
        }
        if (current.replicated()) {
            return rejected(
                    Rejection.INVALID_BUCKET_STATE,
                    "versioning cannot be changed while the bucket has a replication configuration");
        }
        return switch (set.versioning()) {
            case UNVERSIONED ->
                    rejected(
                            Rejection.INVALID_BUCKET_STATE,
                            "versioning can be suspended but not removed");
            case SUSPENDED ->
                    current.objectLock()
                            ? rejected(
                                    Rejection.INVALID_BUCKET_STATE,
                                    "versioning cannot be suspended while object lock is enabled")
                            : changed(row, set, set.versioning(), false, null, set.atMs());
            case ENABLED ->
                    changed(
                            row,
                            set,
                            set.versioning(),
                            current.objectLock(),
                            current.defaultRetention(),
                            set.atMs());
        };
    }

    private static Decision<BucketEvent, BucketReply> setObjectLock(
            BucketRow row, SetObjectLock set) {
        BucketRules current = row.rules();
        if (current.versioning() != BucketVersioning.ENABLED) {
            return rejected(
                    Rejection.INVALID_BUCKET_STATE,
                    "versioning must be enabled on the bucket to apply object lock");
        }
        boolean same =
                current.objectLock()
                        && Objects.equals(current.defaultRetention(), set.defaultRetention());
        return same
                ? Decision.reply(new BucketDone(row))
                : changed(row, set, current.versioning(), true, set.defaultRetention(), set.atMs());
    }

    private static Decision<BucketEvent, BucketReply> changed(
            BucketRow row,
            ForExistingBucket command,
            BucketVersioning versioning,
            boolean objectLock,
            @Nullable DefaultRetention defaultRetention,
            long atMs) {
        return accepted(
                row,
                new BucketRulesChanged(
                        command.commandId(),
                        row.name(),
                        row.bucket(),
                        new BucketRules(
                                row.rules().revision() + 1,
                                versioning,
                                objectLock,
                                defaultRetention,
                                row.rules().replicated()),
                        atMs,
                        command.origin()));
    }

    private static BucketCreated created(CreateBucket create) {
        return new BucketCreated(
                create.commandId(),
                create.name(),
                create.bucket(),
                create.owner(),
                create.location(),
                create.atMs(),
                create.objectLock(),
                create.origin());
    }

    private static boolean isCurrent(BucketRow row, DeletionId deletion) {
        return row.state() instanceof BucketDeleting deleting
                && deleting.deletion().equals(deletion);
    }

    private static Decision<BucketEvent, BucketReply> accepted(
            @Nullable BucketRow before, BucketEvent... events) {
        BucketRow after = before;
        for (BucketEvent event : events) {
            after = BucketFold.apply(after, event).orElse(after);
        }
        if (after == null) {
            throw new IllegalStateException("no bucket row after applying " + List.of(events));
        }
        return Decision.of(new BucketDone(after), events);
    }

    private static Decision<BucketEvent, BucketReply> superseded(BucketRow row) {
        return rejected(
                Rejection.DELETION_SUPERSEDED,
                row.name() + ": this deletion was superseded or cancelled");
    }

    private static Decision<BucketEvent, BucketReply> rejected(Rejection reason, String detail) {
        return Decision.reply(new BucketRejected(reason, detail));
    }
}
