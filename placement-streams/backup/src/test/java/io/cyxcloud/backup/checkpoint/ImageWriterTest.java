package io.cyxcloud.backup.checkpoint;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.backup.checkpoint.ImageWriter.Mode;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.LogExport;
import io.cyxcloud.backup.format.RowCursor.Change;
import io.cyxcloud.backup.format.core.BackupFile;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.events.log.KeyRange;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.format.DataFormat;
import io.cyxcloud.testkit.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes, verifies and deletes checkpoints as the leader does, with files in memory. */
class ImageWriterTest {
    private static final HexFormat HEX = HexFormat.of();

    private final Random random = new Random(Seeds.next());
    private final MemoryFiles files = new MemoryFiles();
    private final LogBackup backup = new LogBackup(files, new LogId(0, "a"));
    private final VerifiedCheckpoints verified =
            new VerifiedCheckpoints(backup, backup, Duration.ofDays(36_500));
    private final Map<String, Bytes> model = new TreeMap<>();
    private final List<Change> changes = new ArrayList<>();
    private StoreImage image = new StoreImage("objects", 0, 0, List.of());
    private long number;
    @TempDir private Path directory;

    @Test
    void bytesFollowTheChangeWhileTheStoreGrowsFiftyfold() throws Exception {
        insert(1_000);
        checkpoint(Mode.SHARE);
        long firstBytes = files.written.sum();
        for (int count = 1; count < 50; count++) {
            insert(1_000);
            checkpoint(Mode.SHARE);
            assertThat(image.runs()).hasSizeLessThanOrEqualTo(ImageWriter.RUNS_PER_LEVEL);
        }
        long imageBytes = verified.newest().getFirst().sizeBytes();
        assertThat(files.written.sum() / 50).isLessThan(2 * firstBytes).isLessThan(imageBytes / 10);
        assertThat(files.read.sum() / 50).isLessThan(imageBytes / 5);
        assertMatchesModel();

        put(HEX.parseHex(List.copyOf(model.keySet()).get(random.nextInt(model.size()))), null);
        List<BackupFile> before = image.files();
        checkpoint(Mode.ERASE);
        assertThat(before).filteredOn(file -> !image.files().contains(file)).hasSize(1);
        assertMatchesModel();
    }

    @Test
    void equalsAModelAndKeepsNoErasedRow() throws Exception {
        for (int round = 0; round < 80; round++) {
            insert(random.nextBoolean() ? 700 : 3);
            for (int count = random.nextInt(400); count > 0; count--) {
                byte[] key = {
                    (byte) "aipx".charAt(random.nextInt(4)),
                    (byte) random.nextInt(4),
                    (byte) random.nextInt(100)
                };
                boolean isInline = key[0] == 'i' && model.containsKey(HEX.formatHex(key));
                put(key, isInline || random.nextInt(3) == 0 ? null : bytes(random.nextInt(3) * 50));
            }
            boolean erases = random.nextInt(8) == 0;
            checkpoint(erases ? Mode.ERASE : Mode.SHARE);
            if (round % 10 == 9) {
                assertMatchesModel();
            }
            if (erases) {
                checkpoint(Mode.SHARE);
                List<BackupFile> kept =
                        verified.newest().stream()
                                .flatMap(one -> one.files().stream())
                                .distinct()
                                .toList();
                assertThat(backup.files().list("data/"))
                        .hasSameElementsAs(
                                kept.stream().flatMap(file -> file.names().stream()).toList());
                for (BackupFile file : kept) {
                    backup.read(
                            file,
                            LogBackup.ROWS,
                            row -> {
                                if (row.key().toArray()[0] != 'x' && row.key().size() == 3) {
                                    assertThat(row.value())
                                            .isNotNull()
                                            .isEqualTo(model.get(row.key().toHex()));
                                }
                            });
                }
            }
        }
    }

    @Test
    void overwrittenRowsDoNotAccumulate() throws Exception {
        insert(1_000);
        for (int round = 0; round < 12; round++) {
            List.copyOf(model.keySet()).forEach(key -> put(HEX.parseHex(key), bytes(200)));
            checkpoint(Mode.SHARE);
            assertThat(image.runs()).hasSizeLessThanOrEqualTo(6);
        }
    }

    @Test
    void everyNewRunHasThePositions() throws Exception {
        put(new byte[] {0, 1}, bytes(12));
        for (int round = 0; round < 3; round++) {
            insert(1_000);
            checkpoint(Mode.ERASE);
        }
        assertThat(requireNonNull(backup.rows(image.runs().getLast().files()).next()).key())
                .containsExactly(0, 1);
    }

    @Test
    void aDamagedSharedFileTakesNoCheckpointAndIsReplaced() throws Exception {
        for (int copy = 0; copy < 2; copy++) {
            for (int round = 0; round < 3; round++) {
                insert(1_000);
                checkpoint(Mode.SHARE);
            }
            BackupFile shared = image.files().getFirst();
            backup.files().delete(shared.names().get(copy));
            assertMatchesModel();

            var scrubbing = new VerifiedCheckpoints(backup, backup, Duration.ZERO);
            Awaitility.await()
                    .pollInSameThread()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> {
                        scrubbing.refresh(() -> {});
                        return scrubbing.needsReplacement();
                    });
            assertThat(scrubbing.newest()).hasSize(2);
            assertThat(scrubbing.kept()).isEmpty();

            verified.distrust();
            checkpoint(Mode.SHARE);
            checkpoint(Mode.SHARE);
            assertThat(verified.needsReplacement()).isFalse();
            assertThat(backup.files().list("")).doesNotContainAnyElementsOf(shared.names());
            assertMatchesModel();
        }
    }

    @Test
    void aLargeSharedFileTakesAQuarterMoreAndSurvivesDamageToAnyPiece() throws Exception {
        byte[] content = bytes(600_000 + random.nextInt(4));
        BackupFile file = backup.add(1, content, 1, true, List.of());
        assertThat(files.written.sum()).isBetween(750_000L, 750_005L);
        for (var stored : Map.copyOf(files.contents).entrySet()) {
            byte[] flipped = stored.getValue().clone();
            flipped[random.nextInt(flipped.length)]++;
            for (byte[] damaged : Arrays.asList(flipped, bytes(7), bytes(200_000), null)) {
                files.contents.compute(stored.getKey(), (_, _) -> damaged);
                assertThat(Arrays.mismatch(backup.content(file), content)).isEqualTo(-1);
                assertThatThrownBy(() -> backup.verify(file)).isInstanceOf(OperatorException.class);
            }
            files.contents.put(stored.getKey(), stored.getValue());
        }
        backup.verify(file);

        backup.files().delete(file.names().get(1));
        backup.files().delete(file.names().get(2));
        assertThatThrownBy(() -> backup.content(file)).hasMessageContaining("is missing");
    }

    @Test
    void theLateManifestOfAPausedLeaderStopsSharingAndDeletion() throws Exception {
        insert(1_000);
        checkpoint(Mode.SHARE);
        var _ = backup.add(manifest(3, 1));
        assertThat(verified.shareable()).isEmpty();
        var _ = backup.add(manifest(2, 1));
        verified.refresh(() -> {});
        assertThat(verified.kept()).isEmpty();
        assertThat(verified.needsReplacement()).isTrue();
    }

    @Test
    void aPairThatStillSharesARemovedRowCompletesNoPurge() throws Exception {
        insert(3_000);
        checkpoint(Mode.SHARE);
        BackupFile withRow = image.files().getFirst();
        assertThat(withRow.pieceCount()).isEqualTo(4);
        put(withRow.keys().getFirst().floor(), null);

        checkpoint(Mode.SHARE); // Another leader's, which has overtaken the purge's first.
        checkpoint(Mode.ERASE);
        assertThat(backup.files().list("")).contains(withRow.name());
        assertThat(verified.kept()).isPresent();
        assertThat(verified.keepsErasedPair()).isFalse();

        checkpoint(Mode.ERASE);
        assertThat(backup.files().list("")).doesNotContainAnyElementsOf(withRow.names());
        assertThat(verified.keepsErasedPair()).isTrue();
    }

    @Test
    void inlineBodiesAreWrittenOnceUnlessTheyStay() throws Exception {
        for (int round = 0; round < 3; round++) {
            List.copyOf(model.keySet()).stream()
                    .map(HEX::parseHex)
                    .filter(key -> key[0] == 'i')
                    .forEach(key -> put(key, null));
            insert(1_000);
            for (int index = 0; index < 3_000; index++) {
                put(
                        ByteBuffer.allocate(9).put((byte) 'i').putInt(round).putInt(index).array(),
                        bytes(1_000));
            }
            checkpoint(round == 1 ? Mode.ERASE : Mode.SHARE);
            assertThat(files.written.sumThenReset()).isLessThan(3_600_000);
            assertThat(image.files().stream().mapToLong(BackupFile::entryCount).sum())
                    .isEqualTo(model.size());
            assertMatchesModel();
        }
        checkpoint(Mode.SHARE);
        assertThat(image.files()).allMatch(BackupFile::shared);
        assertMatchesModel();
    }

    @Test
    void aLargeManifestIsStoredInParts() throws Exception {
        List<BackupFile> many =
                Stream.generate(() ->
                                new BackupFile(
                                        "a",
                                        "b",
                                        1,
                                        1,
                                        true,
                                        List.of(KeyRange.of(bytes(256), bytes(256)))))
                        .limit(8_000)
                        .toList();
        image = new StoreImage("objects", 0, 0, many);
        String name = backup.add(manifest(1, 0));

        assertThat(files.contents.values()).hasSize(4).allMatch(file -> file.length <= 2 << 20);
        assertThat(backup.checkpoint(name)).isEqualTo(manifest(1, 0));
        requireNonNull(files.contents.get(files.list("").getLast()))[100]++;
        assertThatThrownBy(() -> backup.checkpoint(name)).isInstanceOf(OperatorException.class);
    }

    @Test
    void aNewLeaderScrubsTheFilesWhoseTurnWasMissed() throws Exception {
        for (int round = 0; round < 3; round++) {
            insert(1_000);
            checkpoint(Mode.SHARE);
        }
        backup.files().delete(image.files().getFirst().name());

        var next = new VerifiedCheckpoints(backup, backup, Duration.ofDays(100));
        next.resumeScrub(1);
        for (int count = 0; count < VerifiedCheckpoints.CATCH_UP_REFRESHES; count++) {
            next.refresh(() -> {});
        }
        assertThat(next.needsReplacement()).isTrue();
    }

    @Test
    void partitionsMergeInDifferentCheckpoints() throws Exception {
        image = new StoreImage("objects", 1, 0, List.of());
        for (int count = 0; count <= ImageWriter.RUNS_PER_LEVEL; count++) {
            insert(600);
            checkpoint(Mode.SHARE);
        }
        assertThat(image.runs()).hasSize(ImageWriter.RUNS_PER_LEVEL + 1);
    }

    @Test
    void aPurgeLeavesADueMergeToTheNextCheckpoint() throws Exception {
        for (int count = 0; count < ImageWriter.RUNS_PER_LEVEL + 2; count++) {
            insert(600);
            checkpoint(count < ImageWriter.RUNS_PER_LEVEL ? Mode.SHARE : Mode.ERASE);
        }
        assertThat(image.runs()).hasSize(ImageWriter.RUNS_PER_LEVEL + 2);
        checkpoint(Mode.SHARE);
        assertThat(image.runs()).hasSize(1);
        assertMatchesModel();
    }

    @Test
    void scatteredDeletesCauseReadsOfTheirOwnFilesOnly() throws Exception {
        List<BackupFile> all = new ArrayList<>();
        for (int index = 0; index < 1_000; index++) {
            byte[] key = ByteBuffer.allocate(5).put((byte) 'o').putInt(index).array();
            all.add(RunWriter.store(backup, 1, List.of(new Change(key, bytes(200))), true));
        }
        insert(1_000);
        checkpoint(Mode.SHARE); // for a sample of as many rows
        var base =
                new StoreImage(
                        "objects",
                        0,
                        0,
                        List.of(new StoreImage.Run(0, all)),
                        List.of(),
                        image.sample());
        try (var writer = new ImageWriter(backup, base, directory, 2, () -> {})) {
            for (int index = 0; index < all.size(); index += 5) {
                writer.put(all.get(index).keys().getFirst().floor(), null);
            }
            files.read.reset();
            assertThat(writer.write(2, Mode.ERASE, _ -> {}).files()).hasSize(800);
            assertThat(files.read.sum()).isLessThan(250 * all.getFirst().sizeBytes());
        }
    }

    private void checkpoint(Mode mode) throws Exception {
        verified.refresh(() -> {});
        try (var writer = new ImageWriter(backup, image, directory, ++number, () -> {})) {
            changes.forEach(change -> writer.put(change.key(), change.value()));
            changes.clear();
            image =
                    writer.write(
                            number,
                            verified.shareable().isPresent() ? mode : Mode.REWRITE,
                            _ -> {});
        }
        CheckpointManifest manifest = manifest(number, number - 1);
        verified.verifyFiles(manifest, () -> {});
        verified.add(backup.add(manifest));
        verified.refresh(() -> {});
        assertThat(verified.newest().getFirst()).isEqualTo(manifest);
        verified.kept()
                .ifPresent(kept ->
                        files.contents.keySet().removeIf(new ObsoleteFiles(backup.id(), kept)));
    }

    private CheckpointManifest manifest(long step, long parent) {
        return new CheckpointManifest(
                DataFormat.LOG.version(),
                step,
                step,
                parent,
                step,
                step,
                List.of(image),
                Map.of(),
                Map.of(),
                List.of(),
                Map.of());
    }

    private void assertMatchesModel() throws IOException {
        List<Map.Entry<String, Bytes>> rows = new ArrayList<>();
        backup.readRows(
                image,
                (key, value) -> rows.add(Map.entry(HEX.formatHex(key), Bytes.copyOf(value))));
        assertThat(rows).isEqualTo(List.copyOf(model.entrySet()));
    }

    private void insert(int count) {
        for (int index = 0; index < count; index++) {
            byte[] key = bytes(24);
            key[0] = 'o';
            put(key, bytes(200));
        }
    }

    private void put(byte[] key, byte @Nullable [] value) {
        changes.add(new Change(key, value));
        model.compute(HEX.formatHex(key), (_, _) -> LogExport.bytes(value));
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }
}
