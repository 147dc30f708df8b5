package io.cyxcloud.server.roles;

import io.cyxcloud.runtime.error.OperatorException;
import java.util.function.Supplier;

/** Reports invalid settings under the names that operators know. */
final class Setting {
    private Setting() {}

    /** Returns the parser's result, or throws an {@link OperatorException} that names the key. */
    static <T> T parse(String key, Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw new OperatorException(key + ": " + e.getMessage(), e);
        }
    }
}
