package io.cyxcloud.backup.archive;

import io.cyxcloud.events.topic.Topic;
import java.io.IOException;

/** Supplies the current state for a baseline. Blocking; called by one thread. */
public interface BaselineSource {
    /** Receives events that are not yet redacted. */
    interface Sink {
        void accept(Object event) throws IOException;
    }

    /** The metadata at one time. */
    interface Snapshot {
        /** Returns a time after every change in the state, Unix ms. */
        long timeMs();

        /** Returns an offset before which the state has all records. It may have later ones. */
        long end(Topic<?> topic, int partition) throws IOException;

        /** Passes events that create a partition's state to the sink. */
        void read(Topic<?> topic, int partition, int partitionCount, Sink sink)
                throws IOException, InterruptedException;
    }

    Snapshot take() throws IOException, InterruptedException;
}
