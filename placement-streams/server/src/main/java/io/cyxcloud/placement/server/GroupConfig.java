package io.cyxcloud.placement.server;

import java.time.Duration;

/**
 * Configures how placement instances share partitions.
 *
 * @param standbys the number of standby replicas per partition, 0 to 2
 * @param rack this instance's rack; standbys are placed on other racks if possible. Empty disables
 *     rack awareness
 * @param sessionTimeout how long an instance may be silent before it loses its partitions; brokers
 *     reject values below their {@code group.min.session.timeout.ms}, which is 6 s by default
 * @param replicas the replication factor of the stores' changelogs
 * @param threads the number of stream threads in this instance, each of which is a group member
 * @param standbyFirst whether to use the {@link StandbyFirstAssignor} if there are standbys
 */
public record GroupConfig(
        int standbys,
        String rack,
        Duration sessionTimeout,
        int replicas,
        int threads,
        boolean standbyFirst) {
    public static final int STANDBYS_MAX = 2;
    public static final Duration SESSION_TIMEOUT_MIN = Duration.ofSeconds(3);
    public static final Duration SESSION_TIMEOUT_MAX = Duration.ofSeconds(30);

    public GroupConfig {
        if (standbys < 0 || standbys > STANDBYS_MAX) {
            throw new IllegalArgumentException("standbys " + standbys + ": expected 0..2");
        }
        if (sessionTimeout.compareTo(SESSION_TIMEOUT_MIN) < 0
                || sessionTimeout.compareTo(SESSION_TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException(
                    "sessionTimeout " + sessionTimeout.toSeconds() + "s: expected 3s..30s");
        }
        if (threads < 1) {
            throw new IllegalArgumentException("threads " + threads + ": expected 1 or more");
        }
        if (replicas < 1) {
            throw new IllegalArgumentException("replicas " + replicas + ": expected 1 or more");
        }
    }
}
