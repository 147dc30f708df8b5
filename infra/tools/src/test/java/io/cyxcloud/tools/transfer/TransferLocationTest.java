package io.cyxcloud.tools.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.tools.transfer.TransferLocation.Local;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransferLocationTest {
    @Test
    void parsesS3AndLocalLocations() {
        assertThat(TransferLocation.parse("s3://b")).isEqualTo(new Remote("b", ""));
        assertThat(TransferLocation.parse("s3://b/a/c.txt")).isEqualTo(new Remote("b", "a/c.txt"));
        assertThat(TransferLocation.parse("a/b")).isEqualTo(new Local(Path.of("a/b")));
        assertThatThrownBy(() -> TransferLocation.parse("s3:///a"))
                .isInstanceOf(OperatorException.class);
    }

    @Test
    void anotherRemoteLocationIsNotAFileName() {
        for (String text :
                List.of(
                        "S3://b/k",
                        "s3:/b",
                        "s3:b",
                        "https://host/b",
                        "file:///a",
                        "me@host:a",
                        "host:")) {
            assertThatThrownBy(() -> TransferLocation.parse(text))
                    .hasMessageContaining("expected a local path");
            assertThat(TransferLocation.parse("./" + text)).isInstanceOf(Local.class);
        }
        assertThat(TransferLocation.parse("a/12:30")).isInstanceOf(Local.class);
    }

    @Test
    void aDashIsNotAFileName() {
        assertThatThrownBy(() -> TransferLocation.parse("-")).hasMessageContaining("cyxcloud cat");
    }

    @Test
    void joinsPrefixAndNameWithSlash() {
        assertThat(new Remote("b", "").resolve("c")).isEqualTo(new Remote("b", "c"));
        assertThat(new Remote("b", "a").resolve("c")).isEqualTo(new Remote("b", "a/c"));
        assertThat(new Remote("b", "a/").resolve("c")).isEqualTo(new Remote("b", "a/c"));
    }

    @Test
    void rejectsPathTraversal() {
        Path here = Path.of("").toAbsolutePath();
        assertThat(new Local(Path.of(".")).resolve("a/b"))
                .isEqualTo(new Local(here.resolve("./a/b")));
        for (String name : new String[] {"../x", "/etc/passwd", "a/../../x", ".", "a/.."}) {
            assertThatThrownBy(() -> new Local(Path.of(".")).resolve(name))
                    .as(name)
                    .isInstanceOf(OperatorException.class);
        }
    }

    /** Such a key would overwrite another's file, which a mirror would then delete as surplus. */
    @Test
    void rejectsASecondSpellingOfAFileName() {
        for (String name : new String[] {"a//b", "a/./b", "./a/b", "c/../a/b"}) {
            assertThatThrownBy(() -> new Local(Path.of(".")).resolve(name))
                    .hasMessageContaining("not a valid file name");
        }
    }
}
