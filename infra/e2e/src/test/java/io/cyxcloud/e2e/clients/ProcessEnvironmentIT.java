package io.cyxcloud.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.CommandProcess;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import io.cyxcloud.testkit.cluster.TestPorts;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the real launcher with unusual locales, standard streams and file modes. */
@Tag("long")
@ExtendWith(SharedCluster.class)
class ProcessEnvironmentIT {
    /** Ends with the replacement character, which is a valid part of a key. */
    private static final String KEY = "\u00e4\u5199\ufffd";

    @TempDir private Path directory;
    private final TestCluster cluster;

    ProcessEnvironmentIT(TestCluster cluster) {
        this.cluster = cluster;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "LC_ALL=C", "LANG=xx_XX.UTF-8", "LANG=C.UTF-8 LC_TIME=xx_XX"})
    void usesUtf8WithoutAUsableLocale(String variables, TestBucketClient objects)
            throws IOException {
        Files.writeString(directory.resolve(KEY), "content");

        var _ = run(0, objects, "%s \"$0\" cp %2$s $to/%2$s".formatted(variables, KEY));

        assertThat(objects.keys()).containsExactly(KEY);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "\"$0\" cp file $to/$latin1 | argument 3",
                "LANG=C.UTF-8 \"$0\" cp file $to/$latin1 | argument 3",
                "AWS_PROFILE=$latin1 \"$0\" cp file $to | AWS_PROFILE",
                "mkdir $latin1; trap 'rmdir ../$latin1' EXIT; cd $latin1; \"$0\" cp ../file $to"
                        + " | the working directory's name",
            })
    void refusesWhatTheJvmCannotDecode(String command, String name, TestBucketClient objects)
            throws IOException {
        Files.writeString(directory.resolve("file"), "content");

        assertThat(run(1, objects, command)).contains(name + " is not valid UTF-8 text");
        assertThat(objects.keys()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ">/dev/full \"$0\" ls $to",
                ">&- \"$0\" ls $to",
                ">/dev/full \"$0\" cat $to/key",
                ">/dev/full \"$0\" events --json"
            })
    void failsIfItsOutputIsLost(String command, TestBucketClient objects) throws IOException {
        objects.put("key", 1);

        assertThat(run(1, objects, command)).containsOnlyOnce("cannot write to standard output");
    }

    @Test
    void uploadsNothingFromAClosedInput(TestBucketClient objects) throws IOException {
        assertThat(run(1, objects, "<&- \"$0\" cp /dev/stdin $to/key"))
                .contains("not a regular file");
        assertThat(objects.keys()).isEmpty();
    }

    @Test
    void keepsALinkThatIsNamedAsTheTarget(TestBucketClient objects) throws IOException {
        objects.put("key", 1);

        assertThat(run(1, objects, "ln -s /dev/stdout link; \"$0\" mv $to/key link"))
                .contains("is a link");

        assertThat(run(1, objects, "\"$0\" join-token --to link")).contains("not a regular file");

        assertThat(directory.resolve("link")).isSymbolicLink();
        assertThat(objects.keys()).containsExactly("key");
    }

    @Test
    void aServerNeedsNeitherAUmaskNorAnOutput() throws IOException {
        Path data = directory.resolve("data");
        String script = "umask 0; exec >&- \"$0\" dev --data \"$1\" --port=" + TestPorts.next();
        try (var server =
                CommandProcess.script(directory.resolve("output"), script, data.toString())) {
            server.await(() -> Files.exists(data.resolve("d1/lock")));
            assertThat(Files.getPosixFilePermissions(data.resolve("d1")))
                    .doesNotContain(PosixFilePermission.OTHERS_WRITE);
            server.await(() -> Commands.run(new StringWriter(), "ls", "--data=" + data) == 0);
            assertThat(server.stop()).as("%s", server.output()).isZero();
        }
    }

    private String run(int exitCode, TestBucketClient objects, String command) throws IOException {
        String script =
                "cd \"$1\"; unset LANG ${!LC_@}; to=s3://$2 latin1=$'\\xe4'; %s --data \"$3\""
                        .formatted(command);
        try (var process =
                CommandProcess.script(
                        directory.resolve("output"),
                        script,
                        directory.toString(),
                        objects.name(),
                        cluster.directory().toAbsolutePath().toString())) {
            assertThat(process.awaitExitCode()).as("%s", process.output()).isEqualTo(exitCode);
            return process.output();
        }
    }
}
