package io.cyxcloud.s3.notification;

import io.cyxcloud.events.notification.EventType;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.RequestOrigin;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A feed of the changes that a test publishes. Commands before offset 10 precede every listener.
 */
public final class MemoryFeed implements ChangeFeed {
    private final CompletableFuture<Consumer<LoggedChange>> sink = new CompletableFuture<>();
    final CompletableFuture<Boolean> stopped = new CompletableFuture<>();

    public void publish(EventType type, BucketId bucket, String name, String key, long offset) {
        var attributes = ObjectAttributes.DEFAULT.withMetadata(Map.of(), Map.of("a", "private"));
        sink.join()
                .accept(
                        new LoggedChange(
                                type,
                                bucket,
                                key,
                                null,
                                1L,
                                "e",
                                attributes,
                                RequestOrigin.system("test", name),
                                0,
                                0,
                                "t/0",
                                offset));
    }

    @Override
    public void run(Consumer<LoggedChange> changes) {
        sink.complete(changes);
        var _ = stopped.join();
    }

    @Override
    public Map<String, Long> commandEnds() {
        return Map.of("t/0", 10L);
    }

    @Override
    public void stop() {
        stopped.complete(true);
    }
}
