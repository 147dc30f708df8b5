package io.cyxcloud.events.log;

import java.io.IOException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** The archive cannot be read now. Readers of history treat this like an unavailable broker. */
public final class ArchiveUnavailableException extends KafkaException {
    private static final long serialVersionUID = 1;

    ArchiveUnavailableException(TopicPartition partition, IOException cause) {
        super(
                "cannot read the archive of %s, which needs a metadata instance and the disks: %s"
                        .formatted(partition, cause.getMessage()),
                cause);
    }
}
