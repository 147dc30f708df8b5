package io.cyxcloud.placement.runtime;

import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Record;

/**
 * Passes records on that come in bursts and that nobody waits for, and after every few lets other
 * threads have the core. It costs nothing to speak of when none wants it.
 */
public final class GivingWay extends ContextualProcessor<byte[], byte[], byte[], byte[]> {
    /** Their fold takes a fifth of a millisecond. */
    private static final int RECORDS_IN_A_ROW = 4;

    private long count;

    @Override
    public void process(Record<byte[], byte[]> record) {
        context().forward(record);
        if (++count % RECORDS_IN_A_ROW == 0) {
            giveWay();
        }
    }

    @SuppressWarnings("ThreadPriorityCheck") // nothing depends on it but time
    private static void giveWay() {
        Thread.yield();
    }
}
