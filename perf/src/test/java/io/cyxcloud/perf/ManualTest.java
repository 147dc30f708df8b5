package io.cyxcloud.perf;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.cli.CyxCloud;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** Checks that the generated man pages include the benchmark commands. */
class ManualTest {
    @Test
    void generatesManPagesForBenchmarks(@TempDir Path directory) {
        assertThat(CyxCloud.commandLine().execute("manual", directory.toString())).isZero();
        assertThat(directory.resolve("cyxcloud-bench-s3.1")).content().contains("(70 % GET)");
    }
}
