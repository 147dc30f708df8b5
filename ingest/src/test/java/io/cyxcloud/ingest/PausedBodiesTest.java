package io.cyxcloud.ingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.ingest.core.ChunkSizing;
import io.cyxcloud.ingest.seal.FileKeyProvider;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Verifies that thirty stalled bodies do not block other writes when there is memory for only ten chunks.
 */
@Timeout(60)
class PausedBodiesTest {
    private static final int CHUNK = 4 << 20;
    private static final int MEMORY = 64 << 20;
    private static final int PAUSED = 30;

    @TempDir private Path folder;
    private final SimulatedCluster cluster = new SimulatedCluster(14, new Random(1));
    private final CountDownLatch goOn = new CountDownLatch(1);
    private DataPath path;

    /**
 * Blocks until resumed and calls its listener periodically in the meantime.
 */
    private static final class Pause {
        private final CountDownLatch goOn;
        private Runnable told = () -> {};

        Pause(CountDownLatch goOn) {
            this.goOn = goOn;
        }

        void await() throws InterruptedIOException {
            try {
                while (!goOn.await(10, TimeUnit.MILLISECONDS)) {
                    told.run();
                }
            } catch (InterruptedException e) {
                throw new InterruptedIOException();
            }
        }
    }

    /**
 * A source that pauses after delivering a given number of bytes.
 */
    private static final class PausingBody implements BodySource {
        private final ByteBuffer left;
        private final int pauseAt;
        private final Pause pause;

        PausingBody(byte[] body, int pauseAt, CountDownLatch goOn) {
            this.left = ByteBuffer.wrap(body);
            this.pauseAt = pauseAt;
            this.pause = new Pause(goOn);
        }

        @Override
        public int read(ByteBuffer into) throws IOException {
            if (!left.hasRemaining()) {
                return -1;
            }
            int most = left.remaining();
            if (left.position() < pauseAt) {
                most = pauseAt - left.position();
            } else {
                pause.await();
            }
            int count = Math.min(most, into.remaining());
            into.put(left.slice(left.position(), count));
            left.position(left.position() + count);
            return count;
        }

        @Override
        public void whenPaused(Runnable next) {
            pause.told = next;
        }
    }

    @BeforeEach
    void open() throws IOException {
        path =
                new DataPath(
                        new IngestConfig(
                                new ChunkSizing.Fixed(CHUNK), 0, MEMORY, 3, 2, 10_000, 20, 1_000),
                        cluster,
                        cluster,
                        FileKeyProvider.open(folder.resolve("kek")),
                        cluster,
                        "gateway");
    }

    @AfterEach
    void everythingIsGivenBack() {
        goOn.countDown();
        await().atMost(Duration.ofSeconds(10))
                .untilAsserted(() -> {
                    assertThat(path.freeBytes()).isEqualTo(MEMORY);
                    assertThat(path.usedBytes()).isZero();
                });
        cluster.close();
    }

    /**
 * A sink that accepts a given number of bytes and then blocks until resumed.
 */
    private static final class PausingSink implements BodySink {
        private final ByteBuffer read;
        private final int pauseAt;
        private final Pause pause;

        PausingSink(int size, int pauseAt, CountDownLatch goOn) {
            this.read = ByteBuffer.allocate(size);
            this.pauseAt = pauseAt;
            this.pause = new Pause(goOn);
        }

        @Override
        public void write(ByteBuf bytes) throws IOException {
            try {
                if (read.position() >= pauseAt) {
                    pause.await();
                }
                read.put(bytes.nioBuffer());
            } finally {
                bytes.release();
            }
        }

        @Override
        public void whenBehind(Runnable next) {
            pause.told = next;
        }
    }

    private static byte[] body(int size) {
        byte[] body = new byte[size];
        new Random(size).nextBytes(body);
        return body;
    }

    private StreamManifest write(BodySource body) {
        try {
            return path.writer()
                    .write(
                            new StreamId(UUID.randomUUID()),
                            StorageClass.STANDARD,
                            body,
                            StreamWriter.UNKNOWN_LENGTH);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<CompletableFuture<StreamManifest>> writePausing(byte[] body, int pauseAt) {
        return Stream.generate(() -> new PausingBody(body, pauseAt, goOn))
                .limit(PAUSED)
                .map(source ->
                        CompletableFuture.supplyAsync(
                                () -> write(source), task -> Thread.ofVirtual().start(task)))
                .toList();
    }

    private void readsBack(StreamManifest stream, byte[] body) throws IOException {
        ByteBuffer read = ByteBuffer.allocate(body.length);
        path.reader()
                .read(
                        List.of(stream),
                        0,
                        body.length,
                        bytes -> {
                            read.put(bytes.nioBuffer());
                            bytes.release();
                        });
        assertThat(read.array()).isEqualTo(body);
    }

    private void othersAreWritten() throws IOException {
        byte[] other = body(3 * CHUNK + 5);
        readsBack(write(new PausingBody(other, other.length, goOn)), other);
    }

    @Test
    void theyKeepWhatTheyGaveAndGoOnLater() throws IOException {
        byte[] body = body(CHUNK + 300_000);
        List<CompletableFuture<StreamManifest>> paused = writePausing(body, 200_000);
        othersAreWritten();
        await().atMost(Duration.ofSeconds(10)).until(() -> path.freeBytes() >= MEMORY / 4 * 3);
        goOn.countDown();
        for (CompletableFuture<StreamManifest> one : paused) {
            readsBack(one.join(), body);
        }
    }

    @Test
    void whoTakesNothingHoldsNothingAndGoesOnLater() throws Exception {
        byte[] body = body(3 * CHUNK + 77_777);
        StreamManifest stream = write(new PausingBody(body, body.length, goOn));
        int offset = 100_000;
        int length = body.length - offset;
        List<PausingSink> sinks =
                Stream.generate(() -> new PausingSink(length, 700_000, goOn))
                        .limit(PAUSED)
                        .toList();
        List<CompletableFuture<Void>> reads =
                sinks.stream()
                        .map(sink ->
                                CompletableFuture.runAsync(
                                        () -> read(stream, offset, length, sink),
                                        task -> Thread.ofVirtual().start(task)))
                        .toList();
        othersAreWritten();
        await().atMost(Duration.ofSeconds(10)).until(() -> path.freeBytes() >= MEMORY / 4 * 3);
        goOn.countDown();
        reads.forEach(CompletableFuture::join);
        for (PausingSink sink : sinks) {
            assertThat(sink.read.array()).isEqualTo(Arrays.copyOfRange(body, offset, body.length));
        }
    }

    private void read(StreamManifest stream, long offset, long length, BodySink sink) {
        try {
            path.reader().read(List.of(stream), offset, length, sink);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void theyHaveHalfOfTheMemoryAtMost() throws IOException {
        byte[] body = body(CHUNK);
        List<CompletableFuture<StreamManifest>> paused = writePausing(body, CHUNK - 100_000);
        await().atMost(Duration.ofSeconds(20))
                .until(() ->
                        paused.stream().filter(CompletableFuture::isCompletedExceptionally).count()
                                >= PAUSED / 2);
        othersAreWritten();
        goOn.countDown();
        for (CompletableFuture<StreamManifest> one : paused) {
            try {
                readsBack(one.join(), body);
            } catch (CompletionException e) {
                assertThat(e.getCause())
                        .isInstanceOfSatisfying(
                                IngestException.class,
                                cause ->
                                        assertThat(cause.kind())
                                                .isEqualTo(IngestException.Kind.OVERLOADED));
            }
        }
        assertThat(paused).anySatisfy(one -> assertThat(one).isCompleted());
    }
}
