package io.cyxcloud.e2e.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.e2e.support.Shell;
import io.cyxcloud.ingest.erasure.core.Coder;
import io.cyxcloud.ingest.erasure.core.ReedSolomon;
import io.cyxcloud.shardstore.hash.Blake3;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.MemorySegment;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/** Checks as much of the support for arm64 as any machine can. */
class PlatformsIT {
    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin/java");
    private static final int ELF_AARCH64 = 183;

    @Test
    void nativeLibrariesFitTheRuntimeAndExistForArm() throws IOException {
        int runtime = machine(Files.newInputStream(JAVA), "java");
        List<String> libraries = new ArrayList<>();
        try (DirectoryStream<Path> jars =
                Files.newDirectoryStream(Path.of("../dist/target/dist/lib"))) {
            for (Path jar : jars) {
                try (ZipFile zip = new ZipFile(jar.toFile())) {
                    for (ZipEntry entry : Collections.list(zip.entries())) {
                        String name = entry.getName();
                        if (name.matches(".*\\.(so[.\\d]*|a|dll|dylib|jnilib)")) {
                            assertThat(machine(zip.getInputStream(entry), name))
                                    .as(name)
                                    .isEqualTo(runtime);
                            libraries.add(name);
                        }
                    }
                }
            }
        }
        assertThat(libraries).as("RocksDB, epoll, BoringSSL, QUIC, LZ4, Snappy, Zstd").hasSize(7);
        // This test's class path has the original jars, and Netty's for Arm.
        for (String library : libraries) {
            String name =
                    library.replace("linux64", "linux-aarch64")
                            .replaceAll(
                                    "x86_64|amd64",
                                    library.contains("netty") ? "aarch_64" : "aarch64");
            assertThat(machine(ClassLoader.getSystemResourceAsStream(name), name))
                    .as(name)
                    .isEqualTo(ELF_AARCH64);
        }
    }

    @Test
    void vectorsOfNeonsWidthGiveTheSameShardsAndHashes() throws IOException {
        Shell.run(
                JAVA.toString(),
                "-XX:MaxVectorSize=16",
                "--add-modules=jdk.incubator.vector",
                "--enable-native-access=ALL-UNNAMED",
                "--class-path=" + System.getProperty("java.class.path"),
                PlatformsIT.class.getName(),
                shardHashes(Coder.scalar()));
    }

    static void main(String[] expected) {
        assertThat(shardHashes(Coder.narrow().orElseThrow())).isEqualTo(expected[0]);
    }

    private static String shardHashes(Coder coder) {
        MemorySegment[] shards = new MemorySegment[14];
        for (int index = 0; index < shards.length; index++) {
            byte[] bytes = new byte[70_001];
            new Random(index).nextBytes(bytes);
            shards[index] = MemorySegment.ofArray(bytes);
        }
        ReedSolomon.of(10, 4, coder)
                .encode(Arrays.copyOf(shards, 10), Arrays.copyOfRange(shards, 10, 14));
        return Blake3.hashAll(List.of(shards)).toString();
    }

    /** Returns {@code e_machine} of an ELF header, and closes the stream. */
    private static int machine(InputStream file, String name) throws IOException {
        try (file) {
            assertThat(file).as(name).isNotNull();
            byte[] header = file.readNBytes(20);
            assertThat(header).as(name).startsWith(0x7f, 'E', 'L', 'F');
            return Byte.toUnsignedInt(header[18]) | (Byte.toUnsignedInt(header[19]) << 8);
        }
    }
}
