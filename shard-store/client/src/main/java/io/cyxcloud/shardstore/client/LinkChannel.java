package io.cyxcloud.shardstore.client;

import io.cyxcloud.shardstore.protocol.FrameLane;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The transport underneath a {@link ClientLink}. Confined to the link's event loop. */
interface LinkChannel {
    /** Returns whether a lane can be opened for a request now. */
    boolean canOpenLane();

    /**
     * Opens a lane for a request. The callback receives the lane or the failure, possibly
     * synchronously.
     */
    void open(BiConsumer<@Nullable FrameLane, @Nullable Throwable> opened);

    /**
     * Returns the round-trip time measured by the kernel or library if available, else the HELLO
     * round trip.
     */
    long roundTripNanos(long helloNanos);

    void close();
}
