package io.cyxcloud.events.codec;

import org.apache.avro.Schema;

import java.util.Optional;

/** A source of schemas that are bundled only with newer software. Thread-safe. */
public interface SchemaSource {
    /**
     * Returns the schema with this id, if the source has it.
     *
     * @throws RegistryUnavailableException if the source does not respond
     */
    Optional<Schema> find(int id);
}
