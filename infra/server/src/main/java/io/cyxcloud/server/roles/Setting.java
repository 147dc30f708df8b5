package io.cyxcloud.server.roles;

import io.cyxcloud.runtime.error.OperatorException;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reports invalid settings under the names that operators know. */
final class Setting {
    private static final Pattern PORT = Pattern.compile("(?:[A-Za-z]+://[^/]*:)?([0-9]+)(?:/.*)?");

    private Setting() {}

    /** Checks the port in a URL or by itself, if there is one. {@code URI} accepts any number. */
    static void checkPort(String key, String text) {
        Matcher port = PORT.matcher(text);
        if (port.matches() && Double.parseDouble(port.group(1)) > 65_535) {
            throw new OperatorException(
                    key + ": expected a port up to 65535, but got " + port.group(1));
        }
    }

    /** Returns the parser's result, or throws an {@link OperatorException} that names the key. */
    static <T> T parse(String key, Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw new OperatorException(key + ": " + e.getMessage(), e);
        }
    }
}
