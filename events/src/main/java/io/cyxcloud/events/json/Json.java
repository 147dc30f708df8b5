package io.cyxcloud.events.json;

import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import java.io.IOException;
import java.io.UncheckedIOException;

/** The only JSON mapper of the project. Thread-safe. */
public final class Json {
    /**
     * Uses Jackson's defaults and must not be reconfigured. For other settings, derive an immutable
     * {@code reader()} or {@code writer()}.
     */
    public static final ObjectMapper MAPPER = new ObjectMapper();

    /** Rejects duplicate keys and trailing content, which would make a policy ambiguous. */
    public static final ObjectReader STRICT =
            MAPPER.reader()
                    .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    /** Ignores the fields that a later version has added, so that it can be rolled back. */
    public static final ObjectReader STORED =
            MAPPER.reader().without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private Json() {}

    /** Returns a value as compact JSON. */
    public static String text(Object value) {
        return MAPPER.valueToTree(value).toString();
    }

    /** Reverses {@link #text}. Throws {@link UncheckedIOException} if the text has another form. */
    public static <T> T parse(String text, Class<T> type) {
        try {
            return STORED.readValue(text, type);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
