package io.cyxcloud.tools.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.backup.files.MemoryDisks;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.DirectoryBackupStore;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.SampleExport;
import io.cyxcloud.backup.format.core.BackupFile;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.format.core.StepManifest;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.ContainerFile;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.log.LoggedHeader;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.log.StateRow;
import io.cyxcloud.events.object.GrowthStep;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.runtime.format.DataFormat;
import io.cyxcloud.runtime.scratch.Scratch;
import io.cyxcloud.tools.salvage.core.FoundVersion;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoggedObjectsTest {
    private static final String STEPS = "logs/" + new LogId(0, "a") + "/steps/";
    private static final String LAST_MANIFEST = STEPS + StepManifest.manifestName(2);
    private static final BucketId BUCKET = new BucketId(new UUID(7, 7));
    private static final Bytes CIPHERTEXT = Bytes.copyOf(new byte[17]);

    private final List<FoundVersion> versions = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();

    @Test
    void anAbsentBackupIsNoFailure(@TempDir Path directory) throws IOException {
        var logged = read(new DirectoryBackupStore(directory));
        assertThat(logged.hasFailed()).isFalse();
        assertThat(lines.getLast()).contains("no backup");
    }

    @Test
    void anUnreadableBackupIsAFailure(@TempDir Path directory) throws IOException {
        BackupStore store = new DirectoryBackupStore(directory);
        BackupStore files = new LogBackup(store, new LogId(0, "a")).files();
        assertThat(files.create("steps/" + StepManifest.manifestName(1), new byte[9])).isTrue();

        var logged = read(store);
        assertThat(logged.hasFailed()).isTrue();
        assertThat(lines.getLast()).contains("cannot read", "inlineSizeMax", "copies", "Purged");
    }

    @Test
    void aDamagedStepIsAFailureButKeepsTheObjectsBeforeIt(@TempDir Path directory)
            throws IOException {
        BackupStore store = twoSteps(directory);
        var logged = read(store);
        assertThat(keys()).containsExactly("first", "second");
        assertThat(logged.hasFailed()).isFalse();
        store.delete(LAST_MANIFEST);
        assertThat(store.create(LAST_MANIFEST, new byte[9])).isTrue();

        logged = read(store);
        assertThat(keys()).containsExactly("first");
        Inline body = (Inline) versions.getFirst().body();
        assertThat(body.ciphertext()).isEqualTo(CIPHERTEXT);
        assertThat(logged.hasFailed()).isTrue();
    }

    /** Such a step is not listed, so the steps before it look like a whole backup. */
    @Test
    void aLastStepWithTooFewShardsIsCounted(@TempDir Path directory) throws IOException {
        BackupStore store = twoSteps(directory.resolve("backup"));
        KeyRing keys = FileKeyProvider.open(directory.resolve("master.key"));
        MemoryDisks disks = new MemoryDisks();
        for (String name : store.list("logs/")) {
            byte[] content = store.find(name).orElseThrow();
            StreamId stream = disks.write(keys, name, StorageClass.STANDARD, content);
            disks.lose(stream, name.equals(LAST_MANIFEST) ? 5 : 4); // of 10+4
        }

        var logged = read(disks.files(keys));
        assertThat(keys()).containsExactly("first");
        assertThat(logged.unreadableCount()).isOne();
        assertThat(lines.getLast()).contains("too few shards");
    }

    /** The child adopts no rows here, so its key is found only while the parent owns it. */
    @Test
    void inAGrowthOnlyTheOwnerOfAKeyIsRead(@TempDir Path directory) throws IOException {
        BackupStore store = twoSteps(directory);
        SampleExport steps = new SampleExport(store.under(STEPS));
        String moving =
                Stream.iterate("k", key -> key + "k")
                        .filter(key ->
                                RecordKeys.partition(RecordKeys.ofObject(BUCKET, key), 2) == 1)
                        .findFirst()
                        .orElseThrow();
        var _ =
                steps.add(
                        3,
                        true,
                        List.of(
                                put(2, moving),
                                step(0, 3, GrowthStep.BEGIN),
                                step(1, 0, GrowthStep.CLEAR),
                                step(0, 4, GrowthStep.SEAL)));
        assertThat(read(store).hasFailed()).isFalse();
        assertThat(keys()).containsExactly("first", moving, "second");

        var last =
                new ObjectCommand.AdoptRows(
                        new CommandId(new UUID(3, 0)), 2, 0, Bytes.EMPTY, CIPHERTEXT, List.of(), 5);
        var _ =
                steps.add(
                        4,
                        true,
                        List.of(
                                logged(Topics.OBJECT_COMMANDS, 1, 1, last),
                                step(0, 5, GrowthStep.SWITCH)));
        assertThat(read(store).hasFailed()).isFalse();
        assertThat(keys()).doesNotContain(moving);
    }

    /** The rows are no objects, so the read fails unless the second run deletes them. */
    @Test
    void aCheckpointIsLoadedOneRunAtATime(@TempDir Path directory) throws IOException {
        BackupStore store = twoSteps(directory);
        LogBackup backup = new LogBackup(store, new LogId(0, "a"));
        var image =
                new StoreImage(
                        AggregateKind.OBJECTS.store(),
                        0,
                        0,
                        List.of(run(backup, CIPHERTEXT), run(backup, null)),
                        List.of(),
                        StoreImage.Sample.EMPTY);
        var ends = backup.steps().read(2).manifest().endOffsets();
        var _ =
                backup.add(
                        new CheckpointManifest(
                                DataFormat.LOG.version(),
                                2,
                                1,
                                0,
                                1,
                                2,
                                List.of(image),
                                ends,
                                ends,
                                List.of(),
                                Map.of()));
        List<String> names = new ArrayList<>();
        BackupStore observed =
                (BackupStore)
                        Proxy.newProxyInstance(
                                BackupStore.class.getClassLoader(),
                                new Class<?>[] {BackupStore.class},
                                (proxy, method, arguments) -> {
                                    if (method.getName().equals("find")) {
                                        names.add(((String) arguments[0]).split("/", 3)[2]);
                                    }
                                    return method.isDefault()
                                            ? InvocationHandler.invokeDefault(
                                                    proxy, method, arguments)
                                            : method.invoke(store, arguments);
                                });

        assertThat(read(observed).hasFailed()).as("%s", lines).isFalse();
        assertThat(names)
                .endsWith(image.files().stream().map(BackupFile::name).toArray(String[]::new));
    }

    private static StoreImage.Run run(LogBackup backup, @Nullable Bytes value) throws IOException {
        List<BackupFile> files = new ArrayList<>();
        for (byte key = 0; key < 2; key++) {
            try (var file = new ContainerFile<>(LogBackup.ROWS)) {
                file.add(new StateRow(Bytes.copyOf(new byte[] {'o', key}), value));
                files.add(backup.add(2, file.finish(), 1));
            }
        }
        return new StoreImage.Run(0, files);
    }

    private static LoggedRecord step(int partition, int offset, GrowthStep step) {
        var command =
                new ObjectCommand.AdvanceGrowth(new CommandId(new UUID(4, offset)), 2, 0, step);
        return logged(Topics.OBJECT_COMMANDS, partition, offset, command);
    }

    private LoggedObjects read(BackupStore backup) {
        try (Scratch scratch = new Scratch()) {
            Candidates found = new Candidates(scratch);
            LoggedObjects logged = LoggedObjects.read(backup, scratch, found, lines::add);
            versions.clear();
            found.forEachVersion(_ -> {}, one -> versions.add(one.version()));
            return logged;
        }
    }

    private List<String> keys() {
        return versions.stream().map(one -> one.origin().key()).toList();
    }

    /** Returns a backup that has one inline object in each step. */
    private static BackupStore twoSteps(Path directory) throws IOException {
        BackupStore store = new DirectoryBackupStore(directory);
        var create = new CreateBucket(new CommandId(new UUID(1, 0)), "b", BUCKET, "owner", "", 1);
        SampleExport steps = new SampleExport(store.under(STEPS));
        var _ =
                steps.add(
                        1,
                        true,
                        List.of(
                                new LoggedRecord(
                                        Topics.PLACEMENTS.baseName(),
                                        0,
                                        0,
                                        1,
                                        null,
                                        null,
                                        List.of()),
                                new LoggedRecord(
                                        Topics.WITH_INITIAL_COUNT.baseName(),
                                        0,
                                        0,
                                        1,
                                        null,
                                        null,
                                        List.of()),
                                logged(Topics.BUCKET_COMMANDS, 0, 0, create),
                                put(0, "first")));
        var _ = steps.add(2, true, List.of(put(1, "second")));
        return store;
    }

    private static LoggedRecord put(int offset, String key) {
        UUID id = new UUID(2, offset);
        Bytes wrapped = Bytes.copyOf(ByteBuffer.allocate(60).putInt(offset).array());
        var dataKey = new WrappedKey("file-0123456789abcdef", wrapped, Bytes.copyOf(new byte[8]));
        var version =
                new ObjectVersion(
                        new ObjectIdentity(new VersionId(id), 1),
                        ObjectContent.withoutParts(
                                "etag", Map.of(), new Inline(dataKey, CIPHERTEXT, 1)),
                        ObjectAttributes.DEFAULT);
        return logged(
                Topics.OBJECT_COMMANDS,
                0,
                offset,
                CommitObject.withoutAnnotations(
                        new CommandId(id), BUCKET, key, version, new WriteCondition.Always()));
    }

    private static <T> LoggedRecord logged(Topic<T> topic, int partition, int offset, T command) {
        byte[] value = AvroCodec.forEvents(topic.valueType()).encode(command);
        byte[] marker =
                RecordMarker.of(topic.name(), value).lastHeader(RecordMarker.HEADER).value();
        return new LoggedRecord(
                topic.baseName(),
                partition,
                offset,
                1,
                Bytes.copyOf(new byte[1]),
                Bytes.copyOf(value),
                List.of(new LoggedHeader(RecordMarker.HEADER, Bytes.copyOf(marker))));
    }
}
