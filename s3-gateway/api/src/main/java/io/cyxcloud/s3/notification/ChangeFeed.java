package io.cyxcloud.s3.notification;

import java.util.Map;
import java.util.function.Consumer;

/** Supplies the changes that are logged after its creation. Thread-safe. */
public interface ChangeFeed {
    /**
     * Passes changes to the sink until {@link #stop}, and then releases the feed. Throws at a gap.
     */
    void run(Consumer<LoggedChange> sink);

    /** Returns the end offset of each {@link LoggedChange#source}. Blocking. */
    Map<String, Long> commandEnds();

    void stop();
}
