package io.cyxcloud.backup.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.backup.format.ManifestChain.Link;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.format.core.StepManifest;
import io.cyxcloud.backup.restore.RestorePlanner;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a manifest chain in a directory, including damage and concurrent writers. */
class ManifestChainTest {
    private static final String TOPIC = Topics.OBJECT_COMMANDS.name();

    @TempDir private Path directory;
    private LogBackup backup;
    private Path steps;
    private BackupStore archive;
    private ManifestChain chain;

    @BeforeEach
    void open() {
        backup = new LogBackup(new DirectoryBackupStore(directory), new LogId(0, "a"));
        steps = directory.resolve("logs/" + backup.id() + "/steps");
        archive = backup.files().under("steps/");
        chain = new ManifestChain(archive);
    }

    @Test
    void findsLastStepAtAnyLength() throws IOException {
        assertThat(chain.last()).isEmpty();
        for (long number = 1; number <= 40; number++) {
            Link added = add(number, true);
            assertThat(chain.last()).contains(added);
        }
        assertThat(read()).hasSize(40).last().isEqualTo(record(40));
    }

    @Test
    void findsLastConsistentStep() throws IOException {
        add(1, false);
        assertThatThrownBy(this::read).isInstanceOf(OperatorException.class);
        add(2, true);
        add(3, false);
        assertThat(read()).containsExactly(record(1), record(2));
    }

    @Test
    void detectsDamagedMissingOrForeignFiles() throws IOException {
        StepManifest second = chain.read(add(1, true).manifest().number()).manifest();
        add(2, true);
        add(3, true);
        Path records = steps.resolve(second.file());
        byte[] consistent = Files.readAllBytes(records);
        byte[] damaged = consistent.clone();
        damaged[damaged.length / 2] ^= 1;
        Files.write(records, damaged);
        assertThatThrownBy(this::read).hasMessageContaining(second.file() + " is damaged");
        Files.delete(records);
        assertThatThrownBy(this::read).hasMessageContaining(second.file() + " is missing");
        Files.write(records, consistent);
        assertThat(read()).hasSize(3);
        Path manifest = steps.resolve(StepManifest.manifestName(2));
        Files.writeString(
                manifest,
                Files.readString(manifest).replace("\"createdMs\" : 2", "\"createdMs\" : 9"));
        assertThat(RestorePlanner.plan(backup, _ -> {}).loss())
                .contains("step 3", "does not continue");
    }

    @Test
    void rejectsAnExportInAnEarlierFormat() throws IOException {
        Path manifest = Files.createDirectories(steps).resolve(StepManifest.manifestName(1));
        Files.writeString(
                manifest, "{\"format\": 1, \"number\": 1, \"whole\": true, \"ends\": {}}");
        assertThatThrownBy(chain::last)
                .hasMessageContainingAll("has data format 1", "the version that wrote it");
    }

    @Test
    void aRestoreDoesNotTakeANewerStepForDamage() throws IOException {
        add(1, true);
        Files.writeString(steps.resolve(StepManifest.manifestName(2)), "{\"format\": 999}");
        assertThatThrownBy(() -> RestorePlanner.plan(backup, _ -> {}))
                .hasMessageContaining("has log format 999 from a newer version");
    }

    @Test
    void rejectsConflictingWriteOfSameStep() throws IOException {
        add(1, true);
        Link second = add(2, true);
        assertThat(chain.add(second.manifest()))
                .as("a retry after a lost response")
                .isEqualTo(second);
        assertThatThrownBy(() -> add(2, false)).hasMessageContaining("another export writes");
        assertThat(chain.last()).contains(second);
        try (Stream<Path> files = Files.list(steps)) {
            assertThat(files).noneMatch(file -> file.toString().endsWith(".part"));
        }
    }

    private Link add(long number, boolean consistent) throws IOException {
        return new SampleExport(archive).add(number, consistent, List.of(record(number)));
    }

    private static LoggedRecord record(long number) {
        return new LoggedRecord(TOPIC, 0, number - 1, number, null, null, List.of());
    }

    private List<LoggedRecord> read() throws IOException {
        List<LoggedRecord> read = new ArrayList<>();
        RestorePlanner.plan(backup, _ -> {}).readRecords(read::add);
        return read;
    }

    @Test
    void listsThePartsOfAManifestButNoTemporaryFile() throws IOException {
        var _ = archive.create("1-a.part", new byte[1]);
        Files.createFile(steps.resolve(".a.part"));
        assertThat(archive.list("")).containsExactly("1-a.part");
    }
}
