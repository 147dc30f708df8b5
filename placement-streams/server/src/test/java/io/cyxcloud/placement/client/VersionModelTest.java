package io.cyxcloud.placement.client;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.bucket.BucketCommand.SetBucketVersioning;
import io.cyxcloud.events.bucket.BucketCommand.SetObjectLock;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.bucket.DefaultRetention;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.CommitPart;
import io.cyxcloud.events.object.ObjectCommand.CompleteUpload;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.SetObjectLegalHold;
import io.cyxcloud.events.object.ObjectCommand.SetObjectRetention;
import io.cyxcloud.events.object.ObjectCommand.StartUpload;
import io.cyxcloud.events.object.ObjectCommand.TagObject;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.PartReference;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.object.WriteCondition.IfAbsent;
import io.cyxcloud.events.object.WriteCondition.IfEtag;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.LockMode;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.VersionName.NullVersion;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.query.BucketReply.BucketDone;
import io.cyxcloud.placement.api.query.BucketReply.BucketRejected;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.ListedVersion;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectWritten;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.query.VersionPage;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.listing.core.Listing;
import io.cyxcloud.placement.model.SimulatedPlacement;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.testkit.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Compares the deciders, folds and listings with a simple model of S3 versioning (one list per key,
 * newest first). Every reply, version and page is compared over tens of thousands of operations.
 */
class VersionModelTest {
    private static final int OPERATIONS = 20_000;
    private static final int HOT_VERSIONS = 2_200;
    private static final List<String> KEYS =
            List.of("hot", "a", "a/1", "a/2", "a/b/1", "a\0", "b/ä", "b/\uD83D\uDE00", "z");

    private final long seed = Seeds.next();
    private final Random random = new Random(seed);
    private final SimulatedPlacement placement = new SimulatedPlacement(3);
    private final RoutedMetadata metadata =
            new RoutedMetadata(placement.queries(), placement, Duration.ofSeconds(10));
    private long next = 1;
    private long nowMs = 1_000_000;

    /** A version in the model. */
    private static final class Version {
        final VersionId id;
        final boolean isNull;
        final boolean isMarker;
        final String etag;
        @Nullable VersionName name;
        Map<String, String> tags = Map.of();
        @Nullable Retention retention;
        boolean hold;
        @Nullable CompleteUpload completion;

        Version(VersionId id, boolean isNull, boolean isMarker, String etag) {
            this.id = id;
            this.isNull = isNull;
            this.isMarker = isMarker;
            this.etag = etag;
        }
    }

    /** A bucket in the model. */
    private static final class Bucket {
        final String name;
        final BucketId id = new BucketId(UUID.randomUUID());
        BucketVersioning versioning = BucketVersioning.UNVERSIONED;
        boolean lock;
        @Nullable DefaultRetention defaultRetention;
        final TreeMap<String, List<Version>> keys = new TreeMap<>(Listing::compareUtf8);

        Bucket(String name) {
            this.name = name;
        }

        List<Version> of(String key) {
            return keys.computeIfAbsent(key, _ -> new ArrayList<>());
        }

        @Nullable Version current(String key) {
            List<Version> all = of(key);
            return all.isEmpty() || all.getFirst().isMarker ? null : all.getFirst();
        }

        @Nullable Version nullVersion(String key) {
            return of(key).stream().filter(v -> v.isNull).findFirst().orElse(null);
        }

        boolean writesNull() {
            return versioning != BucketVersioning.ENABLED;
        }

        void add(String key, Version version) {
            if (version.isNull) {
                of(key).removeIf(v -> v.isNull);
            }
            of(key).addFirst(version);
        }
    }

    @Test
    void repliesVersionsAndPagesMatchModel() {
        List<Bucket> buckets =
                List.of(bucket("plain", false), bucket("versioned", false), bucket("lock", true));
        for (int i = 0; i < OPERATIONS; i++) {
            nowMs += random.nextInt(20);
            step(buckets.get(random.nextInt(buckets.size())));
        }
        for (Bucket bucket : buckets) {
            listVersions(bucket, "", "", 1 + random.nextInt(1_000));
            listObjects(bucket);
        }
    }

    @Test
    void pagesAreExactOverThousandsOfVersionsOfOneKey() {
        Bucket bucket = bucket("hot", true);
        put(bucket, "before", new Always());
        for (int i = 0; i < HOT_VERSIONS; i++) {
            if (i % 50 == 49) {
                delete(bucket, "hot", new Always());
            } else {
                put(bucket, "hot", new Always());
            }
        }
        put(bucket, "hotter", new Always());
        listVersions(bucket, "", "", 1_000);
        listVersions(bucket, "", "", 97);
        listVersions(bucket, "hot", "", 1 + random.nextInt(300));
        listObjects(bucket);
    }

    private void step(Bucket bucket) {
        String key = KEYS.get(random.nextInt(KEYS.size()));
        switch (random.nextInt(24)) {
            case 0 -> setVersioning(bucket);
            case 1, 2, 3, 4, 5, 6 -> put(bucket, key, condition(bucket, key));
            case 7, 8 -> delete(bucket, key, condition(bucket, key));
            case 9, 10, 11, 12, 13, 14 -> deleteVersion(bucket, key);
            case 15 -> multipart(bucket, key);
            case 16 -> tag(bucket, key);
            case 17 -> retain(bucket, key);
            case 18 -> hold(bucket, key);
            case 19, 20 -> get(bucket, key);
            case 21 ->
                    listVersions(
                            bucket,
                            random.nextBoolean() ? "" : key.substring(0, 1),
                            random.nextBoolean() ? "" : "/",
                            1 + random.nextInt(30));
            case 22 -> listObjects(bucket);
            default -> getVersion(bucket, key);
        }
    }

    private Bucket bucket(String name, boolean lock) {
        Bucket bucket = new Bucket(name);
        CreateBucket create =
                new CreateBucket(
                        command(),
                        name,
                        bucket.id,
                        "me",
                        "",
                        nowMs,
                        lock,
                        0,
                        List.of(),
                        RequestOrigin.UNKNOWN);
        assertThat(metadata.execute(create)).isInstanceOf(BucketDone.class);
        if (lock) {
            bucket.versioning = BucketVersioning.ENABLED;
            bucket.lock = true;
        }
        return bucket;
    }

    private void setVersioning(Bucket bucket) {
        if (bucket.name.equals("plain")) {
            return;
        }
        if (bucket.lock && random.nextBoolean()) {
            bucket.defaultRetention =
                    random.nextBoolean()
                            ? null
                            : new DefaultRetention(LockMode.GOVERNANCE, 1, 0, null);
            assertThat(
                            metadata.execute(
                                    new SetObjectLock(
                                            command(),
                                            bucket.name,
                                            bucket.defaultRetention,
                                            nowMs,
                                            bucket.id,
                                            RequestOrigin.UNKNOWN)))
                    .isInstanceOf(BucketDone.class);
            return;
        }
        BucketVersioning requested =
                random.nextBoolean() ? BucketVersioning.ENABLED : BucketVersioning.SUSPENDED;
        var reply =
                metadata.execute(
                        new SetBucketVersioning(
                                command(),
                                bucket.name,
                                requested,
                                nowMs,
                                bucket.id,
                                RequestOrigin.UNKNOWN));
        if (bucket.lock && requested == BucketVersioning.SUSPENDED) {
            assertThat(((BucketRejected) reply).reason())
                    .as(seedHint())
                    .isEqualTo(Rejection.INVALID_BUCKET_STATE);
        } else {
            assertThat(reply).as(seedHint()).isInstanceOf(BucketDone.class);
            bucket.versioning = requested;
        }
        assertThat(metadata.rules(bucket.name).orElseThrow().versioning())
                .as(seedHint())
                .isEqualTo(bucket.versioning);
    }

    private WriteCondition condition(Bucket bucket, String key) {
        Version current = bucket.current(key);
        return switch (random.nextInt(8)) {
            case 0 -> new IfAbsent();
            case 1 -> new IfAbsent(current != null ? current.etag : Given.etag(next));
            case 2 ->
                    new IfEtag(
                            current != null && random.nextBoolean()
                                    ? current.etag
                                    : Given.etag(next));
            default -> new Always();
        };
    }

    private @Nullable Rejection violation(@Nullable Version version, WriteCondition condition) {
        return switch (condition) {
            case WriteCondition.Imported _ ->
                    throw new AssertionError("the model makes no imports");
            case Always _ -> null;
            case IfAbsent(String etag) ->
                    version == null || (etag != null && !etag.equals(version.etag))
                            ? null
                            : Rejection.PRECONDITION_FAILED;
            case IfEtag(String etag) ->
                    version == null
                            ? Rejection.NO_SUCH_KEY
                            : version.etag.equals(etag) ? null : Rejection.PRECONDITION_FAILED;
        };
    }

    private boolean isProtected(@Nullable Version version, boolean bypass) {
        if (version == null) {
            return false;
        }
        Retention retention = version.retention;
        if (version.hold || retention == null || retention.untilMs() <= nowMs) {
            return version.hold;
        }
        return !(bypass && retention.mode() == LockMode.GOVERNANCE);
    }

    private void put(Bucket bucket, String key, WriteCondition condition) {
        long content = next++;
        ObjectVersion version = version(content);
        if (bucket.lock && random.nextInt(4) == 0) {
            version =
                    version.withAttributes(old -> old.withRetention(retention()))
                            .withAttributes(old -> old.withLegalHold(random.nextInt(5) == 0));
        }
        CommitObject commit =
                CommitObject.withoutAnnotations(command(), bucket.id, key, version, condition);
        ObjectReply reply = metadata.execute(commit);
        Rejection expectedRejection = violation(bucket.current(key), condition);
        if (expectedRejection == null
                && bucket.writesNull()
                && isProtected(bucket.nullVersion(key), false)) {
            expectedRejection = Rejection.OBJECT_LOCKED;
        }
        if (expectedRejection != null) {
            assertRejected(reply, expectedRejection);
            return;
        }
        Version created = new Version(version.id(), bucket.writesNull(), false, version.etag());
        created.retention =
                version.attributes().retention() != null || bucket.defaultRetention == null
                        ? version.attributes().retention()
                        : bucket.defaultRetention.startingAt(version.modifiedMs());
        created.hold = version.attributes().legalHold();
        written(bucket, key, created, reply);
        assertThat(metadata.execute(commit)).as("a retry, %s", seedHint()).isEqualTo(reply);
    }

    private void written(Bucket bucket, String key, Version created, ObjectReply reply) {
        ObjectWritten written = (ObjectWritten) reply;
        assertThat(written.version()).as(seedHint()).isEqualTo(created.id);
        assertThat(written.etag()).as(seedHint()).isEqualTo(created.etag);
        created.name = written.name();
        assertVersionName(bucket, created);
        bucket.add(key, created);
    }

    private void assertVersionName(Bucket bucket, Version created) {
        if (bucket.versioning == BucketVersioning.UNVERSIONED) {
            assertThat(created.name).as(seedHint()).isNull();
            created.name = new NullVersion();
        } else if (created.isNull) {
            assertThat(created.name).as(seedHint()).isEqualTo(new NullVersion());
        } else {
            assertThat(created.name).as(seedHint()).isInstanceOf(ExactVersion.class);
            assertThat(VersionName.parse(requireNonNull(created.name).text()))
                    .isEqualTo(created.name);
        }
    }

    private void multipart(Bucket bucket, String key) {
        UploadId upload = new UploadId(UUID.randomUUID());
        var part = Given.part(1, next++, 5 << 20);
        accepted(
                metadata.execute(
                        new StartUpload(command(), bucket.id, key, upload, Given.TEMPLATE, nowMs)));
        accepted(metadata.execute(new CommitPart(command(), bucket.id, key, upload, part, false)));
        WriteCondition condition = condition(bucket, key);
        CompleteUpload complete =
                new CompleteUpload(
                        command(),
                        bucket.id,
                        key,
                        upload,
                        new VersionId(UUID.randomUUID()),
                        List.of(new PartReference(1, part.etag())),
                        condition,
                        nowMs,
                        null,
                        RequestOrigin.UNKNOWN,
                        Bytes.EMPTY);
        ObjectReply reply = metadata.execute(complete);
        Rejection expectedRejection = violation(bucket.current(key), condition);
        if (expectedRejection == null
                && bucket.writesNull()
                && isProtected(bucket.nullVersion(key), false)) {
            expectedRejection = Rejection.OBJECT_LOCKED;
        }
        if (expectedRejection != null) {
            assertRejected(reply, expectedRejection);
            accepted(
                    metadata.execute(
                            new ObjectCommand.AbortUpload(
                                    command(), bucket.id, key, upload, nowMs)));
            return;
        }
        Version created =
                new Version(
                        complete.version(),
                        bucket.writesNull(),
                        false,
                        ((ObjectWritten) reply).etag());
        created.retention =
                bucket.defaultRetention == null ? null : bucket.defaultRetention.startingAt(nowMs);
        written(bucket, key, created, reply);
        assertThat(metadata.execute(complete)).as("a retry, %s", seedHint()).isEqualTo(reply);
        created.completion = complete;
        // A client can repeat the request for a noncurrent version too.
        Version any = bucket.of(key).get(random.nextInt(bucket.of(key).size()));
        if (any.completion != null) {
            assertThat(((ObjectWritten) completeAgain(any.completion, 1)).version())
                    .as(seedHint())
                    .isEqualTo(any.id);
            assertRejected(completeAgain(any.completion, 2), Rejection.NO_SUCH_UPLOAD);
        }
    }

    private ObjectReply completeAgain(CompleteUpload first, int partNumber) {
        return metadata.execute(
                new CompleteUpload(
                        command(),
                        first.bucket(),
                        first.key(),
                        first.upload(),
                        first.version(),
                        List.of(new PartReference(partNumber, first.parts().getFirst().etag())),
                        first.condition(),
                        nowMs,
                        null,
                        RequestOrigin.UNKNOWN,
                        Bytes.EMPTY));
    }

    private void delete(Bucket bucket, String key, WriteCondition condition) {
        DeleteObject delete =
                new DeleteObject(command(), bucket.id, key, condition, nowMs, null, false);
        ObjectReply reply = metadata.execute(delete);
        Rejection expectedRejection = violation(bucket.current(key), condition);
        boolean versioned = bucket.versioning != BucketVersioning.UNVERSIONED;
        if (expectedRejection == null && versioned && bucket.writesNull()) {
            expectedRejection =
                    isProtected(bucket.nullVersion(key), false) ? Rejection.OBJECT_LOCKED : null;
        }
        if (expectedRejection != null) {
            assertRejected(reply, expectedRejection);
            return;
        }
        ObjectAccepted accepted = accepted(reply);
        if (!versioned) {
            assertThat(accepted).as(seedHint()).isEqualTo(new ObjectAccepted());
            bucket.of(key).clear();
            return;
        }
        assertThat(accepted.deleteMarker()).as(seedHint()).isTrue();
        Version marker =
                new Version(
                        new VersionId(delete.commandId().value()), bucket.writesNull(), true, "");
        marker.name = accepted.name();
        assertVersionName(bucket, marker);
        bucket.add(key, marker);
        assertThat(metadata.execute(delete)).as("a retry, %s", seedHint()).isEqualTo(reply);
    }

    private void deleteVersion(Bucket bucket, String key) {
        Version version = any(bucket, key);
        VersionName name = version == null ? unknown() : version.name;
        boolean bypass = random.nextInt(3) == 0;
        DeleteObject delete =
                new DeleteObject(command(), bucket.id, key, new Always(), nowMs, name, bypass);
        ObjectReply reply = metadata.execute(delete);
        if (isProtected(version, bypass)) {
            assertRejected(reply, Rejection.OBJECT_LOCKED);
            return;
        }
        ObjectAccepted accepted = accepted(reply);
        assertThat(accepted.name()).as(seedHint()).isEqualTo(name);
        assertThat(accepted.deleteMarker())
                .as(seedHint())
                .isEqualTo(version != null && version.isMarker);
        bucket.of(key).remove(version);
        assertThat(accepted(metadata.execute(delete)).name()).as(seedHint()).isEqualTo(name);
    }

    private void tag(Bucket bucket, String key) {
        Target target = target(bucket, key);
        Map<String, String> tags = random.nextBoolean() ? Map.of() : Map.of("n", "" + next++);
        ObjectReply reply =
                metadata.execute(
                        new TagObject(command(), bucket.id, key, target.name(), tags, nowMs));
        if (isObject(target, reply)) {
            requireNonNull(target.version()).tags = tags;
        }
    }

    private void retain(Bucket bucket, String key) {
        Target target = target(bucket, key);
        Retention requested = random.nextInt(4) == 0 ? null : retention();
        boolean bypass = random.nextBoolean();
        ObjectReply reply =
                metadata.execute(
                        new SetObjectRetention(
                                command(),
                                bucket.id,
                                key,
                                target.name(),
                                requested,
                                bypass,
                                nowMs));
        if (!bucket.lock) {
            assertRejected(reply, Rejection.LOCK_NOT_ENABLED);
            return;
        }
        Version version = target.version();
        Retention now = version == null ? null : version.retention;
        boolean rejected =
                now != null
                        && now.untilMs() > nowMs
                        && !(bypass && now.mode() == LockMode.GOVERNANCE)
                        && (requested == null
                                || requested.mode() != now.mode()
                                || requested.untilMs() < now.untilMs());
        if (rejected) {
            assertRejected(reply, Rejection.OBJECT_LOCKED);
        } else if (isObject(target, reply)) {
            requireNonNull(version).retention = requested;
        }
    }

    private void hold(Bucket bucket, String key) {
        Target target = target(bucket, key);
        boolean hold = random.nextInt(4) == 0;
        ObjectReply reply =
                metadata.execute(
                        new SetObjectLegalHold(
                                command(), bucket.id, key, target.name(), hold, nowMs));
        if (!bucket.lock) {
            assertRejected(reply, Rejection.LOCK_NOT_ENABLED);
        } else if (isObject(target, reply)) {
            requireNonNull(target.version()).hold = hold;
        }
    }

    private boolean isObject(Target target, ObjectReply reply) {
        Version version = target.version();
        if (version == null) {
            assertRejected(
                    reply,
                    target.name() == null ? Rejection.NO_SUCH_KEY : Rejection.NO_SUCH_VERSION);
            return false;
        }
        if (version.isMarker) {
            assertRejected(reply, Rejection.IS_DELETE_MARKER);
            return false;
        }
        accepted(reply);
        return true;
    }

    private record Target(@Nullable VersionName name, @Nullable Version version) {}

    /** Picks either the current version or a named version. */
    private Target target(Bucket bucket, String key) {
        if (random.nextBoolean()) {
            List<Version> all = bucket.of(key);
            return new Target(null, all.isEmpty() ? null : all.getFirst());
        }
        Version version = any(bucket, key);
        return new Target(version == null ? unknown() : version.name, version);
    }

    private @Nullable Version any(Bucket bucket, String key) {
        List<Version> all = bucket.of(key);
        if (all.isEmpty() || random.nextInt(20) == 0) {
            return null;
        }
        return all.get(random.nextInt(3) == 0 ? 0 : random.nextInt(all.size()));
    }

    private VersionName unknown() {
        return new ExactVersion(random.nextInt(5), new VersionId(UUID.randomUUID()));
    }

    private void get(Bucket bucket, String key) {
        FoundVersion found = metadata.find(bucket.id, key, null);
        List<Version> all = bucket.of(key);
        compare(found, all.isEmpty() ? null : all.getFirst());
        assertThat(found.versioned())
                .as(seedHint())
                .isEqualTo(bucket.versioning != BucketVersioning.UNVERSIONED);
    }

    private void getVersion(Bucket bucket, String key) {
        Version version = any(bucket, key);
        VersionName name = version == null ? unknown() : version.name;
        compare(metadata.find(bucket.id, key, name), version);
        compare(metadata.find(bucket.id, key, new NullVersion()), bucket.nullVersion(key));
    }

    private void compare(FoundVersion found, @Nullable Version expected) {
        if (expected == null) {
            assertThat(found.row()).as(seedHint()).isNull();
            assertThat(found.marker()).as(seedHint()).isNull();
        } else if (expected.isMarker) {
            assertThat(found.row()).as(seedHint()).isNull();
            assertThat(requireNonNull(found.marker()).id()).as(seedHint()).isEqualTo(expected.id);
        } else {
            ObjectVersion version = requireNonNull(found.row()).version();
            assertThat(version.id()).as(seedHint()).isEqualTo(expected.id);
            assertThat(version.etag()).as(seedHint()).isEqualTo(expected.etag);
            assertThat(version.attributes().tags()).as(seedHint()).isEqualTo(expected.tags);
            assertThat(version.attributes().retention())
                    .as(seedHint())
                    .isEqualTo(expected.retention);
            assertThat(version.attributes().legalHold()).as(seedHint()).isEqualTo(expected.hold);
            if (version.body() instanceof Inline inline) {
                assertThat(inline.ciphertext())
                        .as(seedHint())
                        .isEqualTo(ciphertextOf(version.etag()));
            }
        }
    }

    private void listObjects(Bucket bucket) {
        List<String> seen = new ArrayList<>();
        String after = "";
        int max = 1 + random.nextInt(6);
        ObjectPage page;
        do {
            page = metadata.list(new ListQuery(bucket.id, "", "", after, max));
            for (ListedObject entry : page.entries()) {
                seen.add(entry.key() + entry.etag());
            }
            after = page.nextStartAfter();
        } while (page.truncated());
        List<String> expected = new ArrayList<>();
        for (String key : bucket.keys.keySet()) {
            Version current = bucket.current(key);
            if (current != null) {
                expected.add(key + current.etag);
            }
        }
        assertThat(seen).as(seedHint()).isEqualTo(expected);
    }

    private void listVersions(Bucket bucket, String prefix, String delimiter, int max) {
        List<String> seen = new ArrayList<>();
        StoredSize size = StoredSize.NONE;
        String key = "";
        VersionName marker = null;
        VersionPage page;
        do {
            page =
                    metadata.versions(
                            new VersionsQuery(bucket.id, prefix, delimiter, key, marker, max));
            assertThat(page.entries().size() + page.commonPrefixes().size())
                    .as(seedHint())
                    .isLessThanOrEqualTo(max);
            TreeMap<String, List<String>> byKey = new TreeMap<>(Listing::compareUtf8);
            for (ListedVersion entry : page.entries()) {
                size = size.plus(new StoredSize(entry.deleteMarker() ? 0 : 1, entry.sizeBytes()));
                byKey.computeIfAbsent(entry.key(), _ -> new ArrayList<>())
                        .add(
                                describe(
                                        entry.key(),
                                        entry.id(),
                                        entry.nullVersion(),
                                        entry.deleteMarker(),
                                        entry.latest(),
                                        entry.etag()));
            }
            page.commonPrefixes().forEach(common -> byKey.put(common, List.of(common)));
            byKey.values().forEach(seen::addAll);
            key = page.nextKeyMarker();
            marker = page.nextVersionMarker();
        } while (page.truncated());
        assertThat(seen).as(seedHint()).isEqualTo(expected(bucket, prefix, delimiter));
        if (prefix.isEmpty() && delimiter.isEmpty()) {
            assertThat(metadata.size(List.of(bucket.id))).as(seedHint()).isEqualTo(size);
        }
    }

    private static List<String> expected(Bucket bucket, String prefix, String delimiter) {
        List<String> expected = new ArrayList<>();
        bucket.keys.forEach((key, versions) -> {
            if (!key.startsWith(prefix) || versions.isEmpty()) {
                return;
            }
            int at = delimiter.isEmpty() ? -1 : key.indexOf(delimiter, prefix.length());
            String common = at < 0 ? null : key.substring(0, at + 1);
            if (common != null) {
                if (expected.isEmpty() || !expected.getLast().equals(common)) {
                    expected.add(common);
                }
                return;
            }
            for (Version version : versions) {
                expected.add(
                        describe(
                                key,
                                version.id,
                                version.isNull,
                                version.isMarker,
                                version == versions.getFirst(),
                                version.etag));
            }
        });
        return expected;
    }

    private static String describe(
            String key,
            VersionId id,
            boolean isNull,
            boolean isMarker,
            boolean latest,
            String etag) {
        return String.join(" ", key, "" + id, isNull + "/" + isMarker + "/" + latest, etag);
    }

    private Retention retention() {
        return Retention.withoutEventHold(
                random.nextInt(4) == 0 ? LockMode.COMPLIANCE : LockMode.GOVERNANCE,
                nowMs + random.nextInt(20_000));
    }

    /** Every second version has an inline body, whose bytes are derived from its ETag. */
    private ObjectVersion version(long content) {
        ObjectVersion streamed = Given.version(content, content % 100);
        ObjectVersion version =
                content % 2 == 0
                        ? streamed
                        : streamed.withBody(Given.inline(content, streamed.sizeBytes()));
        return version.withModifiedMs(nowMs);
    }

    private static Bytes ciphertextOf(String etag) {
        return Bytes.ofHex(etag);
    }

    private ObjectAccepted accepted(ObjectReply reply) {
        assertThat(reply).as(seedHint()).isInstanceOf(ObjectAccepted.class);
        return (ObjectAccepted) reply;
    }

    private void assertRejected(ObjectReply reply, Rejection reason) {
        assertThat(reply)
                .as(seedHint())
                .isInstanceOfSatisfying(
                        ObjectRejected.class, r -> assertThat(r.reason()).isEqualTo(reason));
    }

    private CommandId command() {
        return new CommandId(UUID.randomUUID());
    }

    private String seedHint() {
        return "-Dseed=" + seed;
    }
}
