package io.cyxcloud.e2e.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.backup.files.DiskFiles;
import io.cyxcloud.backup.files.OfflineDisks;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.DirectoryBackupStore;
import io.cyxcloud.backup.format.EncryptedBackupStore;
import io.cyxcloud.ingest.keys.KeyRing;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.avro.file.DataFileStream;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.kafka.common.record.MemoryRecords;

/**
 * Searches files for byte strings, as someone with all disks and the key file would. It looks at
 * the raw bytes, inside the compressed batches of Kafka's segments, and inside the encrypted and
 * compressed backup files. RocksDB's LZ4 leaves random strings as they are.
 */
final class DiskSearch {
    private static final int BLOCK_BYTES = 1 << 20;
    private static final int NEEDLE_BYTES_MAX = 128;
    private static final byte[] ZEROS = new byte[BLOCK_BYTES];
    private static final byte[] AVRO_MAGIC = {'O', 'b', 'j', 1};

    /** One occurrence. */
    record Hit(String needle, String place) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Needle(String name, byte[] bytes) {}

    private final List<Needle> needles = new ArrayList<>();

    /** The first two bytes of all needles. */
    private final boolean[] starts = new boolean[1 << 16];

    /** Adds a needle of 16 to 128 random bytes. Several may have one name. */
    void add(String name, byte[] bytes) {
        assertThat(bytes.length).isBetween(16, NEEDLE_BYTES_MAX);
        needles.add(new Needle(name, bytes));
        starts[start(bytes, 0)] = true;
    }

    Set<String> names() {
        return needles.stream().map(Needle::name).collect(Collectors.toSet());
    }

    /** Searches all files below a directory. A place is a path relative to it. */
    Set<Hit> inFiles(Path root) throws IOException {
        Set<Hit> hits = new HashSet<>();
        for (Path file : files(root)) {
            String place = root.relativize(file).toString();
            try (InputStream in = Files.newInputStream(file)) {
                inStream(in, place, hits);
                if (file.getFileName().toString().matches("\\d{20}\\.log.*")) {
                    inSegment(Files.readAllBytes(file), place, hits);
                } else if (place.endsWith(".avro")) {
                    inContainer(Files.readAllBytes(file), place, hits);
                }
            } catch (NoSuchFileException e) {
                // The running cluster has deleted it.
            }
        }
        return hits;
    }

    /**
     * Searches every backup file that the disks can yield, which is all that {@code recover} reads.
     */
    Set<Hit> inBackup(Path nodes, KeyRing keys) throws IOException {
        Set<Hit> hits = new HashSet<>();
        try (OfflineDisks disks = OfflineDisks.open(List.of(nodes), false, _ -> {})) {
            DiskFiles files = DiskFiles.ofDisks(disks, keys);
            assertThat(files.list("logs/")).isNotEmpty();
            for (String name : files.list("")) {
                for (byte[] content : files.findAll(name)) {
                    inContainer(content, name, hits);
                }
            }
        }
        return hits;
    }

    /** Searches the decrypted files of an export. */
    Set<Hit> inExport(Path root, KeyRing keys) throws IOException {
        Set<Hit> hits = new HashSet<>();
        BackupStore export = new EncryptedBackupStore(new DirectoryBackupStore(root), keys);
        assertThat(export.list("logs/")).isNotEmpty();
        for (String name : export.list("")) {
            inContainer(export.find(name).orElseThrow(), name, hits);
        }
        return hits;
    }

    /** Lists the regular files of a directory tree that may be changing. */
    static List<Path> files(Path root) throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(
                root,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                        if (attributes.isRegularFile()) {
                            files.add(file);
                        }
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFileFailed(Path file, IOException failure)
                            throws IOException {
                        if (failure instanceof NoSuchFileException) {
                            return FileVisitResult.CONTINUE;
                        }
                        throw failure;
                    }
                });
        return files;
    }

    private void inStream(InputStream in, String place, Set<Hit> hits) throws IOException {
        byte[] block = new byte[BLOCK_BYTES];
        int length = in.readNBytes(block, 0, BLOCK_BYTES);
        while (true) {
            inBytes(block, length, place, hits);
            if (length < BLOCK_BYTES) {
                return;
            }
            System.arraycopy(block, length - NEEDLE_BYTES_MAX, block, 0, NEEDLE_BYTES_MAX);
            length =
                    NEEDLE_BYTES_MAX
                            + in.readNBytes(
                                    block, NEEDLE_BYTES_MAX, BLOCK_BYTES - NEEDLE_BYTES_MAX);
        }
    }

    private void inSegment(byte[] segment, String place, Set<Hit> hits) {
        for (var record : MemoryRecords.readableRecords(ByteBuffer.wrap(segment)).records()) {
            if (record.hasValue()) {
                inBuffer(record.value(), place, hits);
            }
        }
    }

    private void inContainer(byte[] content, String place, Set<Hit> hits) throws IOException {
        inBytes(content, content.length, place, hits);
        if (Arrays.equals(content, 0, Math.min(content.length, 4), AVRO_MAGIC, 0, 4)) {
            try (var blocks =
                    new DataFileStream<>(
                            new ByteArrayInputStream(content), new GenericDatumReader<>())) {
                while (blocks.hasNext()) {
                    inBuffer(blocks.nextBlock(), place, hits);
                }
            }
        }
    }

    private void inBuffer(ByteBuffer buffer, String place, Set<Hit> hits) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        inBytes(bytes, bytes.length, place, hits);
    }

    private void inBytes(byte[] bytes, int length, String place, Set<Hit> hits) {
        for (int at = 0; at < length - 1; at++) {
            if (bytes[at] == 0 && bytes[at + 1] == 0) { // Most of a preallocated file is zeros.
                int zeros =
                        Arrays.mismatch(
                                bytes,
                                at,
                                Math.min(length, at + BLOCK_BYTES),
                                ZEROS,
                                0,
                                Math.min(length - at, BLOCK_BYTES));
                int run = zeros < 0 ? Math.min(length - at, BLOCK_BYTES) : zeros;
                at += Math.max(0, run - 16);
            }
            if (starts[start(bytes, at)]) {
                for (Needle needle : needles) {
                    int end = at + needle.bytes().length;
                    if (end <= length
                            && Arrays.equals(bytes, at, end, needle.bytes(), 0, end - at)) {
                        hits.add(new Hit(needle.name(), place));
                    }
                }
            }
        }
    }

    private static int start(byte[] bytes, int at) {
        return (bytes[at] & 0xff) << 8 | (bytes[at + 1] & 0xff);
    }
}
