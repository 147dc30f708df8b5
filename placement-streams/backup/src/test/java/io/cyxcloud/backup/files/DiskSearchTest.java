package io.cyxcloud.backup.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskSearchTest {
    @Test
    void findsEachDiskOnceAtAnyDepth(@TempDir Path root) throws IOException {
        Path near = root.resolve("n1");
        Path deep = root.resolve("mnt/backup/host/nodes/n2/disk");
        Files.createDirectories(near.resolve("segments"));
        Files.createDirectories(deep.resolve("segments"));
        Files.createSymbolicLink(root.resolve("link"), near);
        List<Path> found = new ArrayList<>();
        for (Path disk : OfflineDisks.findDisks(List.of(root), _ -> {})) {
            found.add(disk.toRealPath());
        }
        assertThat(found).containsExactlyInAnyOrder(near.toRealPath(), deep.toRealPath());
    }
}
