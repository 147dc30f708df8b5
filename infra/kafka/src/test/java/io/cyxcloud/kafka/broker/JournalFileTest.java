package io.cyxcloud.kafka.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.kafka.broker.JournalBlock.Extent;
import io.cyxcloud.testkit.FileDamage;
import io.cyxcloud.testkit.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class JournalFileTest {
    private static final String SEGMENT = "topic-0/0.log";
    private static final int BLOCK = JournalBlock.SIZE_BYTES;

    private final Random random = new Random(Seeds.next());
    private final byte[] content = new byte[1 << 20];
    private final Path directory;
    private final Path path;
    private final Path segment;
    private final JournalFile journal;
    private int end;

    JournalFileTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        path = directory.resolve(JournalFile.NAME);
        segment = directory.resolve(SEGMENT);
        random.nextBytes(content);

        journal = JournalFile.create(directory);
    }

    @AfterEach
    void close() throws IOException {
        journal.close();
    }

    @RepeatedTest(10)
    void aTornWriteLosesNothingEarlierAndLeavesNoHole() throws IOException {
        for (int groups = 1 + random.nextInt(8); groups > 0; groups--) {
            append(1 + random.nextInt(3 * BLOCK));
        }
        int synced = end;
        byte[] before = Files.readAllBytes(path);
        append(6 * BLOCK);
        journal.close();
        byte[] torn = Files.readAllBytes(path);
        for (int sector = 0; sector < torn.length; sector += 512) {
            if (random.nextInt(16) == 0) {
                System.arraycopy(before, sector, torn, sector, 512);
            }
        }
        Files.write(path, torn);

        JournalFile.replay(directory);

        byte[] restored = Files.readAllBytes(segment);
        assertThat(restored)
                .hasSizeBetween(synced, end)
                .isEqualTo(Arrays.copyOf(content, restored.length));
        assertThat(JournalFile.isLost(directory)).isFalse();
        assertThat(path).doesNotExist();
    }

    @ParameterizedTest
    @EnumSource
    void damageIsReportedAndDoesNotSpreadToTheSegment(FileDamage damage) throws IOException {
        for (int group = 0; group < 3; group++) {
            append(BLOCK - 100);
        }
        journal.close();
        DurableFiles.createParents(segment);
        Files.write(segment, Arrays.copyOf(content, end));
        damage.apply(path, 1.5 * BLOCK / JournalFile.SIZE_BYTES);

        JournalFile.replay(directory);

        assertThat(segment).hasBinaryContent(Arrays.copyOf(content, end));
        assertThat(JournalFile.isLost(directory)).isTrue();
    }

    @Test
    void blocksAfterADamagedOneAreReplayed() throws IOException {
        append(100);
        append(100);
        journal.close();
        FileDamage.FLIPPED.apply(path, 0);

        JournalFile.replay(directory);

        assertThat(Files.readAllBytes(segment)).endsWith(Arrays.copyOfRange(content, 100, 200));
    }

    @Test
    void clearingDestroysTheContentAndMayBeInterrupted() throws IOException {
        for (int group = 0; group < 4; group++) {
            append(BLOCK - 100);
        }
        byte[] before = Files.readAllBytes(path);
        journal.clear();
        byte[] after = Files.readAllBytes(path);
        assertThat(BitSet.valueOf(after).length()).as("bits in use").isLessThanOrEqualTo(Long.SIZE);
        journal.close();
        System.arraycopy(before, 512, after, 512, 3 * BLOCK);
        Files.createFile(directory.resolve("journal-needed"));
        Files.write(path, after);

        JournalFile.replay(directory);

        assertThat(segment).doesNotExist();
        assertThat(JournalFile.isLost(directory)).isFalse();
    }

    @Test
    void aRunningReplicasJournalIsLeftAlone() throws IOException {
        append(100);
        JournalFile.replay(directory);

        assertThat(segment).doesNotExist();
        assertThatThrownBy(() -> JournalFile.create(directory)).hasMessageContaining("in use");
    }

    @Test
    void nothingIsAcknowledgedIntoADeletedFile() throws IOException {
        Files.delete(path);
        assertThatThrownBy(() -> append(100)).hasMessageContaining("deleted");
    }

    private void append(int length) throws IOException {
        var extent = new Extent(SEGMENT, end, ByteBuffer.wrap(content).slice(end, length));
        assertThat(journal.append(List.of(extent))).isTrue();
        end += length;
    }
}
