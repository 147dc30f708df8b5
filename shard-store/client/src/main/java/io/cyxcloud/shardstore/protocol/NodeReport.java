package io.cyxcloud.shardstore.protocol;

/**
 * A node's self-reported health.
 *
 * @param reason empty if the node is healthy
 * @param requestsInFlight number of requests being served
 * @param capacityBytes total capacity
 * @param usedBytes used capacity
 */
public record NodeReport(
        Level level, String reason, int requestsInFlight, long capacityBytes, long usedBytes) {
    /** The node's health level. */
    public enum Level {
        /** Fully operational. */
        HEALTHY(0),
        /**
         * Operational with a restriction. For example, a full disk serves reads but accepts no
         * shards.
         */
        DEGRADED(1),
        /** The node's storage is unusable. */
        FAILED(2);

        private final int code;

        Level(int code) {
            this.code = code;
        }

        /** Returns the wire code. Codes are never reused. */
        public int code() {
            return code;
        }

        /** Returns the level for a code. Unknown codes map to {@link #DEGRADED}. */
        static Level ofCode(int code) {
            return switch (code) {
                case 0 -> HEALTHY;
                case 2 -> FAILED;
                default -> DEGRADED;
            };
        }
    }

    public NodeReport {
        if (requestsInFlight < 0 || capacityBytes < 0 || usedBytes < 0) {
            throw new IllegalArgumentException(
                    "negative value in health report: %d requests, %d bytes, %d used"
                            .formatted(requestsInFlight, capacityBytes, usedBytes));
        }
    }
}
