package io.cyxcloud.tools.salvage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.tools.salvage.core.FoundVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryTargetTest {
    private static final WrappedKey KEY =
            new WrappedKey("kek", Bytes.EMPTY, Bytes.copyOf(new byte[8]));

    @TempDir private Path directory;

    private void store(DirectoryTarget target, String key, String text) throws IOException {
        Path file = Files.writeString(directory.resolve("brought back"), text);
        StreamOrigin origin = StreamOrigin.of("photos", key, ObjectAttributes.DEFAULT);
        Inline body = new Inline(KEY, Bytes.EMPTY, text.length());
        target.store(new FoundVersion(origin, body, 1_000_000), file);
    }

    @Test
    void restoresObjectsAsFilesAndMarkersAsDirectories() throws IOException {
        DirectoryTarget target = new DirectoryTarget(directory.resolve("restored"));
        target.begin(List.of("photos"));
        store(target, "2026/", "");
        store(target, "2026/cat", "meow");
        store(target, "2026/cat", "purr");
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
        DirectoryTarget target = new DirectoryTarget(directory.resolve("restored"));
        store(target, "a/b", "first");

        for (String key : List.of("a//b", "a/b/")) {
            assertThatThrownBy(() -> store(target, key, "other"))
                    .hasMessageContaining("not a valid file name");
        }
        assertThat(directory.resolve("restored/photos/a/b")).hasContent("first");
    }
}
