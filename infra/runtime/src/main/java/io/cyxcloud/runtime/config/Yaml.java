package io.cyxcloud.runtime.config;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;

/** The only YAML mapper of the project. Thread-safe. */
public final class Yaml {
    /** Rejects duplicate keys. Must not be reconfigured. */
    public static final ObjectMapper MAPPER =
            new ObjectMapper(new YAMLFactory())
                    .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);

    private Yaml() {}
}
