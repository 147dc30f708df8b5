package io.cyxcloud.events.codec;

import java.util.Optional;
import org.apache.avro.Schema;

/** A source of schemas that are bundled only with newer software. Thread-safe. */
public interface SchemaSource {
    /**
     * Returns the schema with this id, if the source has it.
     *
     * @throws RegistryUnavailableException if the source does not respond
     */
    Optional<Schema> find(int id);
}
