package io.cyxcloud.placement.model;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleFilter;
import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.events.bucket.LifecycleRule.OnDate;
import io.cyxcloud.events.bucket.TransitionMinimum;
import io.cyxcloud.events.notification.BucketNotifications;
import io.cyxcloud.events.notification.EventType;
import io.cyxcloud.events.notification.NotificationRule;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.AbortUpload;
import io.cyxcloud.events.object.ObjectCommand.ApplyBucketRules;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.CommitPart;
import io.cyxcloud.events.object.ObjectCommand.CompleteUpload;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.ExpireUpload;
import io.cyxcloud.events.object.ObjectCommand.ExpireVersion;
import io.cyxcloud.events.object.ObjectCommand.FenceBucket;
import io.cyxcloud.events.object.ObjectCommand.SetObjectLegalHold;
import io.cyxcloud.events.object.ObjectCommand.SetObjectRetention;
import io.cyxcloud.events.object.ObjectCommand.StartUpload;
import io.cyxcloud.events.object.ObjectCommand.TagObject;
import io.cyxcloud.events.object.ObjectCommand.UnfenceBucket;
import io.cyxcloud.events.object.PartReference;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.object.WriteCondition.IfAbsent;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.LockMode;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectWritten;
import io.cyxcloud.placement.api.query.ObjectReply.PartitionFenced;
import io.cyxcloud.placement.object.core.Given;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Generates random commands for four keys of one bucket: inline and streamed commits, deletes,
 * multipart uploads, versioning changes, tags, retention and fencing.
 */
public final class RandomCommands {
    private static final BucketNotifications NOTIFICATIONS =
            new BucketNotifications(
                    "b",
                    "o",
                    List.of(
                            new NotificationRule(
                                    "r",
                                    "arn:aws:sns:::t",
                                    List.of(EventType.OBJECT_CREATED),
                                    null,
                                    null)));

    /** Keeps the stream ids of parts apart from those of objects. */
    private static final int PART_STREAMS = 3_000_000;

    private final Random random;
    private final String keySuffix;
    private final List<VersionName> names = new ArrayList<>();

    public RandomCommands(Random random) {
        this(random, "");
    }

    RandomCommands(Random random, String keySuffix) {
        this.random = random;
        this.keySuffix = keySuffix;
    }

    /** Records the version in a reply, so that later commands can refer to it. */
    public void remember(ObjectReply reply) {
        switch (reply) {
            case ObjectWritten written when written.name() != null -> names.add(written.name());
            case ObjectAccepted accepted when accepted.name() != null -> names.add(accepted.name());
            case ObjectWritten _, ObjectAccepted _, PartitionFenced _, ObjectRejected _ -> {}
        }
    }

    /** Returns a version that existed at some time, or null for the current version. */
    private @Nullable VersionName name() {
        return names.isEmpty() || random.nextInt(4) == 0
                ? null
                : names.get(Math.max(0, names.size() - 1 - random.nextInt(40)));
    }

    private ObjectCommand versionCommand(CommandId id, String key, int number) {
        return switch (random.nextInt(14)) {
            case 12 -> new ExpireVersion(id, Given.BUCKET, key, name());
            case 13 ->
                    new ExpireUpload(
                            id,
                            Given.BUCKET,
                            key,
                            Given.upload(1 + random.nextInt(4)),
                            RequestOrigin.UNKNOWN);
            case 0 ->
                    new ApplyBucketRules(
                            id,
                            Given.BUCKET,
                            new BucketRules(
                                    number, // rules with a lower number have no effect
                                    random.nextInt(3) == 0
                                            ? BucketVersioning.SUSPENDED
                                            : BucketVersioning.ENABLED,
                                    false,
                                    null),
                            random.nextBoolean() ? null : lifecycle(),
                            number % 2 == 0 ? null : NOTIFICATIONS);
            case 1 -> new TagObject(id, Given.BUCKET, key, name(), Map.of("t", "" + number), 1);
            case 2 ->
                    new SetObjectLegalHold(id, Given.BUCKET, key, name(), random.nextBoolean(), 1);
            case 3 ->
                    new SetObjectRetention(
                            id,
                            Given.BUCKET,
                            key,
                            name(),
                            Retention.withoutEventHold(LockMode.GOVERNANCE, number),
                            false,
                            number);
            default -> new DeleteObject(id, Given.BUCKET, key, new Always(), number, name(), false);
        };
    }

    /** Returns a lifecycle under which every matching object is due at any time. */
    private Lifecycle lifecycle() {
        LifecycleRule rule =
                new LifecycleRule(
                        "r",
                        true,
                        LifecycleFilter.ofPrefix("k" + random.nextInt(4)),
                        false,
                        new OnDate(0),
                        random.nextInt(2),
                        random.nextInt(3),
                        random.nextInt(2),
                        List.of(),
                        List.of());
        return new Lifecycle(List.of(rule), TransitionMinimum.ALL_STORAGE_CLASSES_128K, 1);
    }

    /**
     * Returns a part with a stream of its own, as a gateway would. A shared stream could be
     * committed again after its collection, which leases rule out.
     */
    private UploadPart part(int number) {
        return UploadPart.ofOneStream(
                1 + random.nextInt(2),
                Given.etag(random.nextInt(2)),
                5_000,
                Map.of(),
                Given.stream(PART_STREAMS + number, 5 << 20));
    }

    public ObjectCommand command(int number) {
        var id = Given.command(1_000_000 + number);
        String key = "k" + random.nextInt(4) + keySuffix;
        var upload = Given.upload(1 + random.nextInt(4));
        return switch (random.nextInt(18)) {
            case 12, 13, 14, 15, 16, 17 -> versionCommand(id, key, number);
            case 0 -> new DeleteObject(id, Given.BUCKET, key, new Always(), number, null, false);
            case 1, 2 -> new StartUpload(id, Given.BUCKET, key, upload, Given.TEMPLATE, number);
            case 3, 4, 5 -> new CommitPart(id, Given.BUCKET, key, upload, part(number), false);
            case 6, 7 ->
                    new CompleteUpload(
                            id,
                            Given.BUCKET,
                            key,
                            upload,
                            new VersionId(Given.id(number)),
                            List.of(new PartReference(1, Given.etag(random.nextInt(2)))),
                            new Always(),
                            number,
                            null,
                            RequestOrigin.UNKNOWN,
                            Bytes.EMPTY);
            case 8 -> new AbortUpload(id, Given.BUCKET, key, upload, number);
            case 9 ->
                    random.nextInt(5) == 0
                            ? new FenceBucket(id, Given.BUCKET, Given.deletion(1))
                            : new UnfenceBucket(id, Given.BUCKET, Given.deletion(1));
            default ->
                    CommitObject.withoutAnnotations(
                            id,
                            Given.BUCKET,
                            key,
                            random.nextBoolean()
                                    ? Given.version(number, 5)
                                    : Given.version(number, 5).withBody(Given.inline(number, 5)),
                            random.nextBoolean() ? new Always() : new IfAbsent());
        };
    }
}
