package io.cyxcloud.placement.store.live;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * The settings of an instance's stores.
 *
 * @param stateDir the state directory of Kafka Streams
 * @param applicationId names the directory of the tasks within it
 * @param changelogTopic returns the name of a store's changelog on the brokers
 * @param compacted the stores whose changelogs are compacted, and never truncated
 * @param budgetBytes the off-heap memory of all stores
 * @param retention how long a deleted or overwritten row may stay on disk
 */
public record StoreSettings(
        Path stateDir,
        String applicationId,
        UnaryOperator<String> changelogTopic,
        Set<String> compacted,
        long budgetBytes,
        Duration retention) {
    public StoreSettings {
        compacted = Set.copyOf(compacted);
    }
}
