package io.cyxcloud.runtime.config;

import java.time.Duration;

/** Settings that bound the event log. */
public record LogConfig(
        @Doc("whether to write checkpoints and truncate the log; without them it grows for ever")
                @Default("true")
                @Internal
                boolean checkpoints,
        @Doc(
                        "how often new records are copied to the disks; the changes that are lost"
                                + " if all brokers are")
                @Default("30s")
                @Range(min = "1ms")
                Duration backupEvery,
        @Doc("longest time between checkpoints while the metadata changes")
                @Default("6h")
                @Internal
                @Range(min = "1ms")
                Duration checkpointEvery,
        @Doc("how long records stay in Kafka, unless log.retentionSize or a purge ends it early")
                @Default("1d")
                Duration retention,
        @Doc("size of the log in Kafka, per replica, above which it is truncated early")
                @Default("4GiB")
                @Range(min = "1")
                ByteSize retentionSize,
        @Doc("how long archived events are kept; 0s: for ever") @Default("0s")
                Duration archiveRetention) {}
