package io.cyxcloud.tools.salvage;

import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.store.StandaloneRocksStore;
import io.cyxcloud.server.backup.BackupStore;
import io.cyxcloud.server.backup.ManifestChain;
import io.cyxcloud.server.backup.core.StepManifest;
import io.cyxcloud.server.process.DirectoryTree;
import io.cyxcloud.tools.salvage.core.FoundVersion;
import io.cyxcloud.tools.salvage.core.InlineObjectFold;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The inline objects in a log export, whose bytes exist nowhere else. Their bytes are spilled to a
 * temporary directory that is deleted on close. One thread reads the export; afterwards the
 * instance is thread-safe.
 */
final class LoggedObjects implements AutoCloseable {
    private static final RecordDecoder<BucketEvent> BUCKETS =
            RecordDecoder.lenient(Topics.BUCKET_EVENTS);
    private static final RecordDecoder<ObjectEvent> OBJECTS =
            RecordDecoder.lenient(Topics.OBJECT_EVENTS);

    /** Accepts a command on any partition, since only events decide which bytes are used. */
    private static final RecordDecoder<ObjectCommand> COMMANDS =
            RecordDecoder.lenient(Topics.OBJECT_COMMANDS, () -> 1);

    private final InlineObjectFold objects = new InlineObjectFold();
    private final Path directory;
    private final StandaloneRocksStore bytes; // Keyed by wrapped data key, which is unique.

    private LoggedObjects() throws IOException {
        this.directory = Files.createTempDirectory("cyxcloud-salvage-log");
        this.bytes = new StandaloneRocksStore(directory.resolve("bytes"));
    }

    /**
     * Reads an export.
     *
     * @throws io.cyxcloud.server.error.OperatorException if the export is damaged
     */
    static LoggedObjects read(BackupStore archive, StepManifest last) throws IOException {
        LoggedObjects read = new LoggedObjects();
        try {
            new ManifestChain(archive).scan(last, (_, records) -> records.forEach(read::fold));
            return read;
        } catch (IOException | RuntimeException e) {
            read.close();
            throw e;
        }
    }

    List<FoundVersion> versions() {
        return objects.versions();
    }

    /** See {@link InlineObjectFold#covers}. */
    boolean contains(WrappedKey key) {
        return objects.covers(key);
    }

    /** Returns the inline body with its spilled bytes restored. */
    synchronized Inline withBytes(Inline body) {
        byte[] ciphertext = bytes.get(rowKey(body));
        if (ciphertext == null) {
            throw new IllegalStateException("the inline body is not in this export");
        }
        return body.withCiphertext(ciphertext);
    }

    private void fold(LoggedRecord record) {
        if (record.topic().equals(Topics.BUCKET_EVENTS.name())) {
            record.read(BUCKETS).ifPresent(objects::apply);
        } else if (record.topic().equals(Topics.OBJECT_EVENTS.name())) {
            record.read(OBJECTS).ifPresent(objects::apply);
        } else if (record.topic().equals(Topics.OBJECT_COMMANDS.name())) {
            record.read(COMMANDS).ifPresent(this::spillBody);
        }
    }

    /** Spills the bytes of an inline body to disk. Only its command has them. */
    private void spillBody(ObjectCommand command) {
        if (command instanceof CommitObject commit
                && commit.version().body() instanceof Inline body) {
            bytes.put(rowKey(body), body.ciphertext().toArray());
        }
    }

    private static org.apache.kafka.common.utils.Bytes rowKey(Inline body) {
        return org.apache.kafka.common.utils.Bytes.wrap(body.key().wrapped().toArray());
    }

    @Override
    public void close() throws IOException {
        bytes.close();
        DirectoryTree.delete(directory);
    }
}
