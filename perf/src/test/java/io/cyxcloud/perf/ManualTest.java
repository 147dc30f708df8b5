package io.cyxcloud.perf;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.cli.ManPages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the generated man pages include the benchmark commands. */
class ManualTest {
    @Test
    void generatesManPagesForBenchmarks(@TempDir Path directory) throws IOException {
        ManPages.write(directory);
        String page = Files.readString(directory.resolve("cyxcloud-bench-s3.1"));
        assertThat(page.replace("\n\\&", "")).containsIgnoringWhitespaces("(70 % GET)");
    }
}
