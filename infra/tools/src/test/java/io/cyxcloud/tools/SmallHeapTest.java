package io.cyxcloud.tools;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.cyxcloud.backup.files.MemoryDisks;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.PackLabel;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.ingest.DataPath;
import io.cyxcloud.ingest.InlineBodies;
import io.cyxcloud.ingest.api.IngestConfig;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.ingest.pack.PackEntry;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.tools.salvage.DirectoryTarget;
import io.cyxcloud.tools.salvage.Salvage;
import io.cyxcloud.tools.salvage.SalvageReport;
import io.cyxcloud.tools.transfer.Mirror;
import io.cyxcloud.tools.transfer.S3Connection;
import io.cyxcloud.tools.transfer.S3Endpoint;
import io.cyxcloud.tools.transfer.TransferLocation;
import io.cyxcloud.tools.transfer.Transfers;
import io.cyxcloud.tools.transfer.core.MirrorPlan;
import io.cyxcloud.tools.transfer.core.TransferItem;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs each tool in a process whose heap is smaller than the names that it works on. */
class SmallHeapTest {
    private static final int HEAP_MIB = 64;
    private static final int PAGE = 1_000;
    private static final int PAGES = 80;
    private static final String PADDING = ("x".repeat(249) + "/").repeat(4);

    @ParameterizedTest
    @ValueSource(strings = {"salvage", "mirror"})
    void fitsAndLeavesNoFiles(String tool, @TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Path scratch = Files.createDirectory(directory.resolve("scratch"));
        var builder =
                new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx" + HEAP_MIB + "m",
                        "-XX:+UseSerialGC",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:MaxDirectMemorySize=256m",
                        "--add-modules=jdk.incubator.vector",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SmallHeapTest.class.getName(),
                        tool,
                        directory.toString());
        builder.environment().put("TMPDIR", scratch.toString());
        Process child = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
        try {
            assertThat(child.waitFor(10, TimeUnit.MINUTES)).isTrue();
            assertThat(child.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            child.destroyForcibly();
        }
        assertThat(scratch).isEmptyDirectory();
    }

    /** Closes no tool, as when a signal ends the process. */
    public static void main(String[] arguments) {
        try {
            if (arguments[0].equals("salvage")) {
                salvage(Path.of(arguments[1]));
            } else {
                mirror(Path.of(arguments[1]));
            }
            System.exit(0);
        } catch (Throwable e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    /** Each key has a version in every second pack. */
    private static void salvage(Path directory) throws IOException {
        KeyRing keys = FileKeyProvider.open(directory.resolve("master.key"));
        InlineBodies bodies = new InlineBodies(keys);
        MemoryDisks memory = new MemoryDisks();
        var path =
                new DataPath(
                        IngestConfig.DEFAULT, memory, memory, keys, DataPathLog.none(), "test");
        Path disk = directory.resolve("disk");
        try (ShardEngine engine = ShardEngine.open(disk, EngineConfig.ofCapacity(4L << 30))) {
            for (int pack = 0; pack < PAGES; pack++) {
                List<PackEntry> entries = new ArrayList<>();
                for (int i = pack * PAGE; i < (pack + 1) * PAGE; i++) {
                    Inline body = bodies.encrypt(("#" + i).getBytes(StandardCharsets.UTF_8));
                    var origin =
                            StreamOrigin.of(
                                    "b", PADDING + i % (2 * PAGE), ObjectAttributes.DEFAULT);
                    entries.add(
                            new PackEntry(
                                    new PackLabel(origin, body.key(), (int) body.lengthBytes(), i),
                                    Unpooled.wrappedBuffer(body.ciphertext().toArray())));
                }
                var _ = path.packs().write(StorageClass.STANDARD, entries);
                memory.moveTo(engine);
            }
        }
        Path restored = directory.resolve("restored");
        try (Salvage salvage = new Salvage(List.of(disk), keys, List.of(), IO::println);
                DirectoryTarget target = new DirectoryTarget(restored)) {
            SalvageReport report = salvage.run(new Salvage.Selection(Set.of(), false), target);
            assertThat(report.versionCount()).isEqualTo(2 * PAGE);
        }
        for (int i = 0; i < 2 * PAGE; i++) {
            assertThat(restored.resolve("b/" + PADDING + i))
                    .hasContent("#" + ((PAGES - 2) * PAGE + i));
        }
    }

    private static void mirror(Path directory) throws IOException {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        AtomicInteger pages = new AtomicInteger();
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        byte[] page =
                                listing(pages.incrementAndGet()).getBytes(StandardCharsets.UTF_8);
                        exchange.sendResponseHeaders(200, page.length);
                        exchange.getResponseBody().write(page);
                    }
                });
        server.start();
        URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        var transfers =
                new Transfers(
                        new S3Endpoint(
                                new S3Connection(
                                        url, "us-east-1", S3Endpoint.keyPair("k", "s"), null)));
        Path tree = Files.createDirectory(directory.resolve("tree"));
        Files.createFile(tree.resolve("surplus"));

        MirrorPlan plan =
                new Mirror(
                                transfers,
                                TransferLocation.remote("s3://b"),
                                new TransferLocation.Local(tree),
                                directory,
                                Instant.now(),
                                false)
                        .plan();

        assertThat(plan.copyBytes()).isEqualTo(7L * PAGES * PAGE);
        assertThat(plan.surplus()).extracting(TransferItem::name).containsExactly("surplus");
    }

    private static String listing(int page) {
        return "<R><IsTruncated>%s</IsTruncated><NextContinuationToken>%d</NextContinuationToken>%s</R>"
                .formatted(
                        page < PAGES,
                        page,
                        IntStream.range(0, PAGE)
                                .mapToObj(i ->
                                        "<Contents><Key>%s%d-%d</Key><ETag>e</ETag><Size>7</Size><LastModified>2020-01-01T00:00:00Z</LastModified></Contents>"
                                                .formatted(PADDING, page, i))
                                .collect(Collectors.joining()));
    }
}
