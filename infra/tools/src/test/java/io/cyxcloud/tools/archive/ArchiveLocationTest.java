package io.cyxcloud.tools.archive;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("faults") // Only root can give a file away.
class ArchiveLocationTest {
    private final CyxConfig config = new ConfigLoader().load();

    @Test
    void anotherUserCannotRedirectAnExport(@TempDir Path export, @TempDir Path other)
            throws IOException {
        Path link = Files.createSymbolicLink(export.resolve("logs"), other);
        Files.setAttribute(link, "unix:uid", 65_534, LinkOption.NOFOLLOW_LINKS);
        for (Path location : new Path[] {export, link}) {
            assertThatThrownBy(() -> ArchiveLocation.open(location.toString(), config))
                    .hasMessageContaining("another user controls the link");
        }
    }

    @Test
    void rootOnlyReadsAnotherUsersExport(@TempDir Path export) throws IOException {
        Files.setAttribute(Files.createDirectory(export.resolve("logs")), "unix:uid", 65_534);
        var _ = ArchiveLocation.open(export.toString(), config);
        assertThatThrownBy(() -> ArchiveLocation.prepare(export.toString(), config))
                .hasMessageContaining("run the command as that user");
    }
}
