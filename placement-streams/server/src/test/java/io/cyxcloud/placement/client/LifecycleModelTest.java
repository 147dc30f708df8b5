package io.cyxcloud.placement.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketCommand.ConfigureBucket;
import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.bucket.BucketCommand.SetBucketVersioning;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleFilter;
import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.events.bucket.LifecycleRule.AfterDays;
import io.cyxcloud.events.bucket.LifecycleRule.ExpiredDeleteMarkers;
import io.cyxcloud.events.bucket.LifecycleRule.OnDate;
import io.cyxcloud.events.bucket.TransitionMinimum;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.SetObjectLegalHold;
import io.cyxcloud.events.object.ObjectCommand.StartUpload;
import io.cyxcloud.events.object.ObjectCommand.TagObject;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.placement.api.query.BucketReply.BucketDone;
import io.cyxcloud.placement.api.query.UploadsQuery;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.model.SimulatedPlacement;
import io.cyxcloud.placement.object.LifecycleScan;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.testkit.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Compares lifecycle scans, deciders and folds with a calendar-based model of S3's documented
 * behaviour. The same versions and uploads must remain after each round of scans.
 */
class LifecycleModelTest {
    private static final int OPERATIONS = 4_000;
    private static final int PARTITIONS = 3;
    private static final int SCANS_MAX = 12;
    private static final List<String> KEYS = List.of("a", "a/1", "a/2", "b", "b/1", "z\0");

    private final long seed = Seeds.next();
    private final Random random = new Random(seed);
    private final SimulatedPlacement placement = new SimulatedPlacement(PARTITIONS);
    private final RoutedMetadata metadata =
            new RoutedMetadata(placement.queries(), placement, Duration.ofSeconds(10));
    private long nowMs = Instant.parse("2026-02-26T10:30:00Z").toEpochMilli();
    private int expired;

    /** A version in the model. */
    private static final class Version {
        final VersionId id;
        final boolean isNull;
        final boolean isMarker;
        final long writtenMs;
        final long sizeBytes;
        Map<String, String> tags = Map.of();
        boolean hold;

        Version(VersionId id, boolean isNull, boolean isMarker, long writtenMs, long sizeBytes) {
            this.id = id;
            this.isNull = isNull;
            this.isMarker = isMarker;
            this.writtenMs = writtenMs;
            this.sizeBytes = sizeBytes;
        }

        @Override
        public String toString() {
            // a marker created by expiration has an unpredictable id
            return isMarker ? "marker of " + writtenMs : id.toString();
        }
    }

    /** An upload in the model. */
    private record Upload(String key, UploadId id, long startedMs) {}

    /** A bucket in the model. */
    private static final class Bucket {
        final String name;
        final BucketId id = new BucketId(UUID.randomUUID());
        BucketVersioning versioning = BucketVersioning.UNVERSIONED;
        List<LifecycleRule> rules = List.of();
        final Map<String, List<Version>> keys = new TreeMap<>();
        final List<Upload> uploads = new ArrayList<>();

        Bucket(String name) {
            this.name = name;
        }

        void add(String key, Version version) {
            List<Version> versions = keys.computeIfAbsent(key, _ -> new ArrayList<>());
            versions.removeIf(v -> v.isNull && version.isNull);
            versions.addFirst(version);
        }
    }

    @Test
    void remainingVersionsMatchS3Model() {
        placement.stopTimeAt(nowMs);
        List<Bucket> buckets =
                List.of(bucket("plain", false), bucket("versions", false), bucket("locks", true));
        for (int i = 0; i < OPERATIONS; i++) {
            step(buckets.get(random.nextInt(buckets.size())));
            if (random.nextInt(8) == 0) {
                nowMs += random.nextLong(3 * Lifecycle.DAY_MS / 2);
                placement.stopTimeAt(nowMs);
                scan();
                buckets.forEach(this::expire);
                buckets.forEach(this::compare);
            }
        }
        assertThat(expired).as(seedHint()).isGreaterThan(OPERATIONS / 10);
    }

    private String seedHint() {
        return "-Dseed=" + seed;
    }

    private Bucket bucket(String name, boolean lock) {
        Bucket bucket = new Bucket(name);
        assertThat(
                        metadata.execute(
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
                                        RequestOrigin.UNKNOWN)))
                .isInstanceOf(BucketDone.class);
        bucket.versioning = lock ? BucketVersioning.ENABLED : BucketVersioning.UNVERSIONED;
        return bucket;
    }

    private void step(Bucket bucket) {
        String key = KEYS.get(random.nextInt(KEYS.size()));
        switch (random.nextInt(12)) {
            case 0 -> setVersioning(bucket);
            case 1 -> setLifecycle(bucket);
            case 2 -> start(bucket, key);
            case 3 -> tag(bucket, key);
            case 4 -> hold(bucket, key);
            case 5, 6 -> delete(bucket, key);
            default -> put(bucket, key);
        }
    }

    private void setVersioning(Bucket bucket) {
        if (bucket.name.equals("versions")) {
            bucket.versioning =
                    random.nextBoolean() ? BucketVersioning.ENABLED : BucketVersioning.SUSPENDED;
            var _ =
                    metadata.execute(
                            new SetBucketVersioning(
                                    command(),
                                    bucket.name,
                                    bucket.versioning,
                                    nowMs,
                                    bucket.id,
                                    RequestOrigin.UNKNOWN));
        }
    }

    private void setLifecycle(Bucket bucket) {
        bucket.rules = Stream.generate(this::rule).limit(random.nextInt(4)).toList();
        Lifecycle lifecycle =
                new Lifecycle(
                        bucket.rules, TransitionMinimum.ALL_STORAGE_CLASSES_128K, Lifecycle.DAY_MS);
        var _ =
                metadata.execute(
                        new ConfigureBucket(
                                command(),
                                bucket.name,
                                BucketSetting.LIFECYCLE,
                                bucket.rules.isEmpty() ? null : LifecycleDocument.of(lifecycle),
                                nowMs,
                                bucket.id));
    }

    private LifecycleRule rule() {
        LifecycleFilter filter =
                new LifecycleFilter(
                        random.nextBoolean() ? null : KEYS.get(random.nextInt(KEYS.size())),
                        random.nextInt(3) > 0 ? Map.of() : Map.of("t", "" + random.nextInt(2)),
                        random.nextInt(4) > 0 ? null : Long.valueOf(random.nextInt(10)),
                        random.nextInt(4) > 0 ? null : Long.valueOf(random.nextInt(10)));
        return new LifecycleRule(
                UUID.randomUUID().toString(),
                random.nextInt(5) > 0,
                filter,
                false,
                switch (random.nextInt(6)) {
                    case 0, 1 -> new AfterDays(1 + random.nextInt(5));
                    case 2 -> new OnDate(nowMs + random.nextInt(100_000_000));
                    case 3 -> new ExpiredDeleteMarkers(random.nextInt(3) > 0);
                    default -> null;
                },
                random.nextInt(4),
                random.nextInt(3),
                random.nextInt(3),
                List.of(),
                List.of());
    }

    private void put(Bucket bucket, String key) {
        VersionId id = new VersionId(UUID.randomUUID());
        int size = random.nextInt(10);
        ObjectVersion version =
                new ObjectVersion(
                        new ObjectIdentity(id, nowMs),
                        ObjectContent.withoutParts(Given.etag(1), Map.of(), Given.inline(1, size)),
                        ObjectAttributes.DEFAULT);
        execute(CommitObject.withoutAnnotations(command(), bucket.id, key, version, new Always()));
        boolean asNull = bucket.versioning != BucketVersioning.ENABLED;
        bucket.add(key, new Version(id, asNull, false, nowMs, size));
    }

    private void delete(Bucket bucket, String key) {
        execute(new DeleteObject(command(), bucket.id, key, new Always(), nowMs, null, false));
        remove(bucket, key);
    }

    private void remove(Bucket bucket, String key) {
        if (bucket.versioning == BucketVersioning.UNVERSIONED) {
            bucket.keys.remove(key);
            return;
        }
        boolean asNull = bucket.versioning == BucketVersioning.SUSPENDED;
        bucket.add(key, new Version(new VersionId(UUID.randomUUID()), asNull, true, nowMs, 0));
    }

    private void tag(Bucket bucket, String key) {
        Version current = current(bucket, key);
        if (current != null) {
            current.tags = Map.of("t", "" + random.nextInt(2), "u", "v");
            execute(new TagObject(command(), bucket.id, key, null, current.tags, nowMs));
        }
    }

    private void hold(Bucket bucket, String key) {
        Version current = current(bucket, key);
        if (current != null && bucket.name.equals("locks")) {
            current.hold = random.nextBoolean();
            execute(new SetObjectLegalHold(command(), bucket.id, key, null, current.hold, nowMs));
        }
    }

    private void start(Bucket bucket, String key) {
        Upload upload = new Upload(key, new UploadId(UUID.randomUUID()), nowMs);
        execute(
                new StartUpload(
                        command(), bucket.id, key, upload.id(), Given.TEMPLATE, upload.startedMs));
        bucket.uploads.add(upload);
    }

    private static @Nullable Version current(Bucket bucket, String key) {
        List<Version> versions = bucket.keys.getOrDefault(key, List.of());
        return versions.isEmpty() || versions.getFirst().isMarker ? null : versions.getFirst();
    }

    private void execute(ObjectCommand.ForKey command) {
        var _ = metadata.execute(command);
    }

    private static CommandId command() {
        return new CommandId(UUID.randomUUID());
    }

    /**
     * Scans until nothing is due. Fails if due items are not removed within a bounded number of
     * scans.
     */
    private void scan() {
        int found = 1;
        for (int i = 0; found > 0; i++) {
            assertThat(i).as(seedHint()).isLessThan(SCANS_MAX);
            found = 0;
            for (int partition = 0; partition < PARTITIONS; partition++) {
                found += scan(partition);
            }
        }
    }

    private int scan(int partition) {
        LifecycleScan scanner = placement.served().object(partition).lifecycleScan();
        int found = 0;
        boolean ended = false;
        while (!ended) {
            LifecycleScan.Step step = scanner.step(nowMs);
            for (ObjectCommand.ForKey due : step.due()) {
                byte[] recordKey = RecordKeys.ofObject(due.bucket(), due.key());
                var _ = placement.append(Topics.OBJECT_COMMANDS, partition, recordKey, due);
            }
            found += step.due().size();
            ended = step.finished();
        }
        return found;
    }

    /** Applies S3's lifecycle semantics to the model until nothing changes. */
    private void expire(Bucket bucket) {
        int before = bucket.uploads.size();
        bucket.uploads.removeIf(upload ->
                bucket.rules.stream()
                        .anyMatch(rule ->
                                rule.enabled()
                                        && rule.abortDays() > 0
                                        && hasElapsed(upload.startedMs, rule.abortDays())
                                        && matchesPrefix(rule, upload.key)));
        expired += before - bucket.uploads.size();
        for (String key : List.copyOf(bucket.keys.keySet())) {
            boolean changes = true;
            while (changes) {
                changes = expireCurrent(bucket, key) || expireOlder(bucket, key);
                expired += changes ? 1 : 0;
            }
        }
    }

    private boolean expireCurrent(Bucket bucket, String key) {
        List<Version> versions = bucket.keys.getOrDefault(key, List.of());
        if (versions.isEmpty()) {
            return false;
        }
        Version newest = versions.getFirst();
        if (newest.isMarker && versions.size() > 1) {
            return false;
        }
        for (LifecycleRule rule : bucket.rules) {
            boolean expires =
                    switch (rule.expiration()) {
                        case AfterDays(int days) -> hasElapsed(newest.writtenMs, days);
                        case OnDate(long fromMs) -> fromMs <= nowMs;
                        case ExpiredDeleteMarkers(boolean removed) -> newest.isMarker && removed;
                        case null -> false;
                    };
            if (expires && appliesTo(rule, key, newest)) {
                if (newest.isMarker) {
                    bucket.keys.remove(key);
                } else {
                    remove(bucket, key);
                }
                return true;
            }
        }
        return false;
    }

    /**
     * Expires noncurrent versions, oldest first. A version became noncurrent when the next newer
     * one was written.
     */
    private boolean expireOlder(Bucket bucket, String key) {
        List<Version> versions = bucket.keys.getOrDefault(key, new ArrayList<>());
        boolean changes = false;
        for (int i = versions.size() - 1; i > 0; i--) {
            Version version = versions.get(i);
            int newer = i - 1;
            long sinceMs = versions.get(i - 1).writtenMs;
            boolean expires =
                    bucket.rules.stream()
                            .anyMatch(rule ->
                                    rule.noncurrentDays() > 0
                                            && newer >= rule.newerNoncurrent()
                                            && hasElapsed(sinceMs, rule.noncurrentDays())
                                            && appliesTo(rule, key, version));
            if (expires && !version.hold) {
                versions.remove(i);
                changes = true;
            }
        }
        return changes;
    }

    private boolean hasElapsed(long sinceMs, int days) {
        LocalDate day = LocalDate.ofInstant(Instant.ofEpochMilli(sinceMs), ZoneOffset.UTC);
        Instant end = day.plusDays(days + 1L).atStartOfDay().toInstant(ZoneOffset.UTC);
        return !end.isAfter(Instant.ofEpochMilli(nowMs));
    }

    private static boolean matchesPrefix(LifecycleRule rule, String key) {
        String prefix = rule.filter().prefix();
        return prefix == null || key.indexOf(prefix) == 0;
    }

    private static boolean appliesTo(LifecycleRule rule, String key, Version version) {
        LifecycleFilter filter = rule.filter();
        String tag = filter.tags().get("t");
        Long above = filter.sizeAboveBytes();
        Long below = filter.sizeBelowBytes();
        return rule.enabled()
                && matchesPrefix(rule, key)
                && (tag == null || tag.equals(version.tags.get("t")))
                && (above == null || version.sizeBytes > above)
                && (below == null || version.sizeBytes < below);
    }

    private void compare(Bucket bucket) {
        Map<String, String> expected = new TreeMap<>();
        bucket.keys.forEach((key, versions) -> {
            if (!versions.isEmpty()) {
                expected.put(key, versions.toString());
            }
        });
        Map<String, String> remaining =
                metadata
                        .versions(new VersionsQuery(bucket.id, "", "", "", null, 1_000))
                        .entries()
                        .stream()
                        .collect(
                                Collectors.groupingBy(
                                        version -> version.key(),
                                        TreeMap::new,
                                        Collectors.mapping(
                                                version ->
                                                        version.deleteMarker()
                                                                ? "marker of "
                                                                        + version.modifiedMs()
                                                                : version.id().toString(),
                                                Collectors.joining(", ", "[", "]"))));
        assertThat(remaining).as("%s of %s", seedHint(), bucket.name).isEqualTo(expected);
        assertThat(metadata.uploads(new UploadsQuery(bucket.id, "", "", "", null, 1_000)).entries())
                .as("%s uploads of %s", seedHint(), bucket.name)
                .extracting(upload -> upload.upload())
                .containsExactlyInAnyOrderElementsOf(
                        bucket.uploads.stream().map(Upload::id).toList());
    }
}
