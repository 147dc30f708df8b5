package io.cyxcloud.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.server.backup.ManifestChain.Link;
import io.cyxcloud.server.backup.core.StepManifest;
import io.cyxcloud.server.error.OperatorException;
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
    private BackupStore archive;
    private ManifestChain chain;

    @BeforeEach
    void open() {
        archive = new DirectoryBackupStore(directory.resolve("export"));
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
        assertThatThrownBy(chain::lastConsistent).isInstanceOf(OperatorException.class);
        add(2, true);
        add(3, false);
        assertThat(chain.lastConsistent().number()).isEqualTo(2);
    }

    @Test
    void detectsDamagedMissingOrForeignFiles() throws IOException {
        StepManifest second = chain.read(add(1, true).manifest().number()).manifest();
        add(2, true);
        add(3, true);
        Path records = directory.resolve("export").resolve(second.file());
        byte[] consistent = Files.readAllBytes(records);
        byte[] damaged = consistent.clone();
        damaged[damaged.length / 2] ^= 1;
        Files.write(records, damaged);
        assertThatThrownBy(this::read).hasMessageContaining(second.file() + " is damaged");
        Files.delete(records);
        assertThatThrownBy(this::read).hasMessageContaining(second.file() + " is missing");
        Files.write(records, consistent);
        assertThat(read()).hasSize(3);
        Path manifest = directory.resolve("export").resolve(StepManifest.manifestName(2));
        Files.writeString(
                manifest,
                Files.readString(manifest).replace("\"createdMs\" : 2", "\"createdMs\" : 9"));
        assertThatThrownBy(this::read)
                .hasMessageContaining("does not follow the previous manifest");
    }

    @Test
    void rejectsAnExportInAnEarlierFormat() throws IOException {
        Path manifest =
                Files.createDirectories(directory.resolve("export"))
                        .resolve(StepManifest.manifestName(1));
        Files.writeString(
                manifest, "{\"format\": 1, \"number\": 1, \"whole\": true, \"ends\": {}}");
        assertThatThrownBy(chain::last)
                .isInstanceOf(OperatorException.class)
                .hasMessageContainingAll("has export format 1", "the version that wrote it");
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
        try (Stream<Path> files = Files.list(directory.resolve("export"))) {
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
        chain.scan(chain.lastConsistent(), (_, records) -> read.addAll(records));
        return read;
    }
}
