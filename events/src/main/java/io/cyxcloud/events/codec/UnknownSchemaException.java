package io.cyxcloud.events.codec;

/**
 * Thrown when a record uses a schema that this software does not have, most likely because newer
 * software wrote it.
 */
public final class UnknownSchemaException extends UnreadableRecordException {
    private static final long serialVersionUID = 1L;

    public UnknownSchemaException(String message) {
        super(message);
    }

    /** Creates the exception for a record of the log that newer software wrote. */
    public static UnknownSchemaException at(
            String topic, int partition, long offset, String reason) {
        return new UnknownSchemaException(
                "newer CyxCloud software wrote %s/%d/%d: upgrade this process (%s)"
                        .formatted(topic, partition, offset, reason));
    }
}
