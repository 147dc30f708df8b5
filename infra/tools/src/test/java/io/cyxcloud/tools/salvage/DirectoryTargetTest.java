package io.cyxcloud.tools.salvage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchException;

import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.tools.salvage.core.FoundVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryTargetTest {
    private static final WrappedKey KEY =
            new WrappedKey("kek", Bytes.EMPTY, Bytes.copyOf(new byte[8]));

    @TempDir private Path directory;

    private DirectoryTarget target;

    @BeforeEach
    void open() throws IOException {
        target = new DirectoryTarget(directory.resolve("restored"));
    }

    @AfterEach
    void close() {
        target.close();
    }

    private void store(String key, String text) throws IOException {
        Path file = Files.writeString(directory.resolve("brought back"), text);
        StreamOrigin origin = StreamOrigin.of("photos", key, ObjectAttributes.DEFAULT);
        Inline body = new Inline(KEY, Bytes.EMPTY, text.length());
        target.store(new FoundVersion(origin, body, 1_000_000), file);
    }

    @Test
    void restoresObjectsAsFilesAndMarkersAsDirectories() throws IOException {
        target.begin(List.of("photos"));
        store("2026/", "");
        store("2026/cat", "meow");
        store("2026/cat", "purr");
        Path photos = directory.resolve("restored/photos");
        assertThat((int) Files.getAttribute(directory.resolve("restored"), "unix:mode") & 0777)
                .isEqualTo(0700);
        assertThat(photos.resolve("2026")).isDirectory();
        assertThat(photos.resolve("2026/cat")).hasContent("purr");
        assertThat(Files.getLastModifiedTime(photos.resolve("2026/cat")).toMillis())
                .isEqualTo(1_000_000);
    }

    @Test
    void anotherSpellingOfAKeyDoesNotOverwriteItsFile() throws IOException {
        store("a/b", "first");

        for (String key : List.of("a//b", "a/b/")) {
            assertThatThrownBy(() -> store(key, "other"))
                    .hasMessageContaining("not a valid file name");
        }
        assertThat(directory.resolve("restored/photos/a/b")).hasContent("first");
    }

    @Test
    void aFailureNamesTheFileAsTheUserDoes() throws IOException {
        store("a", "first");
        assertThat(target.describe(catchException(() -> store("a/b", "second"))))
                .startsWith(directory.resolve("restored/photos/a") + " is another object's file");
    }

    @Test
    void aSwappedDirectoryDoesNotRedirectTheFiles() throws IOException {
        Path moved = Files.move(directory.resolve("restored"), directory.resolve("moved"));
        Path other = Files.createDirectory(directory.resolve("other"));
        Files.createSymbolicLink(directory.resolve("restored"), other);
        store("cat", "meow");
        target.finish();
        assertThat(other).isEmptyDirectory();
        assertThat(moved.resolve("photos/cat")).hasContent("meow");
    }

    @Test
    void aUsedDirectoryIsRefusedAndKeepsItsMode() throws IOException {
        Files.setAttribute(directory, "unix:mode", 0755);
        assertThatThrownBy(() -> new DirectoryTarget(directory).close())
                .hasMessage(directory + ": it is not empty");
        assertThat((int) Files.getAttribute(directory, "unix:mode") & 0777).isEqualTo(0755);
    }

    @Test
    @Tag("faults") // Only root can give a file away.
    void anotherUsersLinkOrDirectoryIsRefused() throws IOException {
        Path empty = Files.createDirectory(directory.resolve("empty"));
        Path link = Files.createSymbolicLink(directory.resolve("link"), empty);
        Files.setAttribute(link, "unix:uid", 65_534, LinkOption.NOFOLLOW_LINKS);
        assertThatThrownBy(() -> new DirectoryTarget(link.resolve("restored")).close())
                .hasMessageContaining("another user controls the link " + link);

        Files.setAttribute(empty, "unix:uid", 65_534);
        assertThatThrownBy(() -> new DirectoryTarget(empty).close())
                .hasMessageContaining("it belongs to another user");
        assertThat(empty).isEmptyDirectory();
    }
}
