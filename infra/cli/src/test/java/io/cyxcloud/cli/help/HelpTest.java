package io.cyxcloud.cli.help;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.cli.ManPages;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class HelpTest {
    @Test
    void everyCommandHasAPage(@TempDir Path directory) throws Exception {
        ManPages.write(directory);
        assertThat(directory.resolve("cyxcloud.1")).exists();
        assertThat(directory.resolve("cyxcloud-keys-rotate.1"))
                .content()
                .contains(".SH SYNOPSIS", "\\-\\-key\\-file=FILE");
        try (Stream<Path> pages = Files.list(directory)) {
            for (Path page : pages.toList()) {
                assertThat(page).content().contains(".SH NAME").doesNotContain("${");
            }
        }
    }

    @Test
    void aShellCompletesCommands(@TempDir Path directory) throws IOException, InterruptedException {
        Path script = Files.writeString(directory.resolve("completion"), run("completion"));
        Process bash =
                new ProcessBuilder(
                                "bash",
                                "-c",
                                "source "
                                        + script
                                        + "; compopt() { :; }" // only a real completion may call it
                                        + "; COMP_WORDS=(cyxcloud keys ro) COMP_CWORD=2"
                                        + "; _complete_cyxcloud; echo \"${COMPREPLY[@]}\"")
                        .redirectErrorStream(true)
                        .start();
        String completed = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(bash.waitFor()).as(completed).isZero();
        assertThat(completed.strip()).isEqualTo("rotate");
    }

    private static String run(String... arguments) {
        StringWriter output = new StringWriter();
        CommandLine line = CyxCloud.commandLineFor(arguments);
        line.setOut(new PrintWriter(output, true));
        line.setErr(new PrintWriter(output, true));
        assertThat(line.execute(arguments)).as("%s", output).isZero();
        return output.toString();
    }
}
