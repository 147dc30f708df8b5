package io.cyxcloud.placement.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FrameWriterTest {
    private final Vertx vertx = Vertx.vertx();
    private final BlockingQueue<Buffer> written = new LinkedBlockingQueue<>();
    private final FrameWriter writer = new FrameWriter(vertx.getOrCreateContext(), written::add);

    @AfterEach
    void stop() {
        vertx.close().await();
    }

    /** Returns the correlation ids of the frames in the next write. */
    private List<Integer> next() throws InterruptedException {
        List<Integer> numbers = new ArrayList<>();
        new QueryFrames(1, (header, _) -> numbers.add(header.correlationId()))
                .add(Objects.requireNonNull(written.poll(10, TimeUnit.SECONDS)));
        return numbers;
    }

    @Test
    void writesResponsesOfBatchTogetherEvenIfItThrows() throws InterruptedException {
        List<Integer> numbers = IntStream.range(0, 1_000).boxed().toList();
        Runnable respond =
                () -> {
                    numbers.forEach(number -> writer.responderFor(number).accept(new byte[1]));
                    throw new IllegalStateException("in the end");
                };

        assertThatThrownBy(() -> WakeupBatch.run(respond)).hasMessage("in the end");

        assertThat(next()).isEqualTo(numbers);
    }

    @Test
    void responsesDoNotWaitForStalledQuery() throws InterruptedException {
        var _ = writer.responderFor(0);
        for (int number = 1; number <= 3; number++) {
            writer.responderFor(number).accept(new byte[1]);
            assertThat(next()).containsExactly(number);
        }
    }
}
