package io.cyxcloud.machine.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DrivesTest {
    @TempDir private Path sysfs;

    @Test
    void partitionsAndVolumesShareTheirDrive() throws IOException {
        add("8:0", "sda");
        add("8:16", "sdb");
        add("8:1", "sda/sda1");
        add("259:300", "sda/sda2");
        add("253:0", "dm-0");
        Files.createSymbolicLink(sysfs.resolve("dm-0/slaves/sda2"), sysfs.resolve("sda/sda2"));
        Drives drives = new Drives(sysfs);
        String first = "device:" + 0x801;

        assertThat(drives.areShared(first, "device:" + 0x11032c)).isTrue();
        assertThat(drives.areShared(first, "device:" + 0xfd00)).isTrue();
        assertThat(drives.areShared(first, "device:" + 0x810)).isFalse();
        assertThat(drives.areShared("device:27", "device:28")).as("two tmpfs").isFalse();
        assertThat(drives.areShared("zfs:tank", "zfs:tank")).isTrue();
    }

    private void add(String number, String name) throws IOException {
        Path device = sysfs.resolve(name);
        Files.createDirectories(device.resolve(name.contains("/") ? "partition" : "slaves"));
        Files.createSymbolicLink(
                Files.createDirectories(sysfs.resolve("dev/block")).resolve(number), device);
    }
}
