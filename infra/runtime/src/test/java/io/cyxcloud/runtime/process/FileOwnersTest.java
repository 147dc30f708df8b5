package io.cyxcloud.runtime.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("faults") // Only root can give a file away.
class FileOwnersTest {
    private static final String REFUSAL = "who could replace the files there";

    private final Path directory;

    FileOwnersTest(@TempDir Path directory) {
        this.directory = directory;
    }

    /** Creates {@code a/b/new} with another user id, variable or class path. */
    public static void main(String[] arguments) throws IOException {
        FileOwners.createTrusted(Path.of("a/b/new"));
        System.out.print("created");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "mkdir -p a/b; chown 5 a",
                "mkdir -p a/b; chown 5 a/b",
                "mkdir -p c/b; ln -s c a; chown -h 5 a",
                "mkdir -p c/d/b; ln -s c/d next; ln -s $PWD/next a; chown 5 c"
            })
    void rootCreatesNothingThatAStrangerCouldRedirect(String script) throws Exception {
        assertThat(shell(script)).isEmpty();
        String before = shell("find . | sort");
        assertThatThrownBy(() -> FileOwners.createTrusted(directory.resolve("a/b/new")))
                .hasMessageContaining(REFUSAL);
        assertThatThrownBy(() -> FileOwners.requireTrusted(directory.resolve("a/b/new")))
                .hasMessageContaining(REFUSAL);
        assertThat(shell("find . | sort")).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({
        "$JAVA -cp $CP, " + REFUSAL,
        "SUDO_UID=5 $JAVA -cp $CP, created",
        "$JAVA -cp a/lib.jar:$CP, created",
        "unshare --map-user=7 $JAVA -cp $CP, created",
        "chmod 1777 .; unshare --map-user=7 $JAVA -cp $CP, " + REFUSAL
    })
    void trustDependsOnTheCallerAndTheParent(String command, String output) throws Exception {
        assertThat(shell("mkdir -p a/b; chown 5 a; %s %s".formatted(command, getClass().getName())))
                .contains(output);
    }

    @Test
    void aPipeIsTrusted() throws Exception {
        Process reader = new ProcessBuilder("cat").start();
        try {
            FileOwners.requireExistingTrusted(Path.of("/proc/%d/fd/0".formatted(reader.pid())));
        } finally {
            reader.destroy();
        }
    }

    @Test
    void aBrokenLinkOrALoopCreatesNothing() throws Exception {
        assertThat(shell("ln -s absent broken; ln -s loop loop")).isEmpty();
        for (String name : new String[] {"broken", "broken/new", "loop", "loop/new"}) {
            assertThatThrownBy(() -> FileOwners.createTrusted(directory.resolve(name)))
                    .isInstanceOf(FileSystemException.class);
        }
        assertThat(directory.resolve("absent")).doesNotExist();
    }

    private String shell(String script) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("sh", "-ec", script);
        builder.environment().remove("SUDO_UID");
        builder.environment().put("JAVA", System.getProperty("java.home") + "/bin/java");
        builder.environment().put("CP", System.getProperty("java.class.path"));
        Process process = builder.directory(directory.toFile()).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        process.waitFor();
        return output;
    }
}
