package io.cyxcloud.tools.audit;

import java.util.concurrent.atomic.LongAdder;

/** The progress counters of an audit. Thread-safe. */
final class AuditCounts {
    final LongAdder streams = new LongAdder();
    final LongAdder chunks = new LongAdder();

    /** Shards of streams that objects reference. */
    final LongAdder shards = new LongAdder();

    /** Entries of the disks' inventories. */
    final LongAdder inventoried = new LongAdder();

    final LongAdder bytesRead = new LongAdder();
}
