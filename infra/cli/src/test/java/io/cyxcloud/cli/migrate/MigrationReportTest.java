package io.cyxcloud.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MigrationReportTest {
    @Test
    void aRunThatReportsNothingLeavesNoFile(@TempDir Path directory) throws IOException {
        var terminal = new PrintWriter(Writer.nullWriter());
        try (var _ = new MigrationReport(terminal, terminal, directory.resolve("report"))) {
            assertThat(directory).isNotEmptyDirectory();
        }
        assertThat(directory).isEmptyDirectory();
    }
}
