package io.cyxcloud.runtime.config;

/**
 * Thrown for an invalid configuration. The message names the full key path and the expected value.
 */
public final class ConfigException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ConfigException(String message) {
        super(message);
    }
}
