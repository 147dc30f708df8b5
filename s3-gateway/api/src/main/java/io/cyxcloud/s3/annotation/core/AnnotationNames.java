package io.cyxcloud.s3.annotation.core;

import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.S3Error;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;
import java.util.regex.Pattern;

/** Applies S3's rules for annotation names. */
public final class AnnotationNames {
    /** Orders names by their UTF-8 bytes, like keys. */
    public static final Comparator<String> ORDER =
            Comparator.comparing(AnnotationNames::utf8, Arrays::compareUnsigned);

    /** Many scripts cannot be written without combining marks. */
    private static final Pattern CHARACTERS = Pattern.compile("[\\p{L}\\p{M}0-9_.-]*");

    private static final Pattern RESERVED = Pattern.compile("aws|s3", Pattern.CASE_INSENSITIVE);

    private AnnotationNames() {}

    /**
     * Returns the request's annotation name.
     *
     * @throws S3Exception AnnotationNameTooLong, InvalidAnnotationName
     */
    public static String name(Query query) {
        String name = Objects.requireNonNullElse(query.first("annotationName"), "");
        if (utf8(name).length > Annotation.NAME_BYTES_MAX) {
            throw S3Error.ANNOTATION_NAME_TOO_LONG.failure();
        }
        if (name.isEmpty()
                || !CHARACTERS.matcher(name).matches()
                || RESERVED.matcher(name).lookingAt()) {
            throw S3Error.INVALID_ANNOTATION_NAME.failure();
        }
        return name;
    }

    /**
     * Returns a listing's prefix, which may be empty.
     *
     * @throws S3Exception InvalidPrefix
     */
    public static String prefix(Query query) {
        String prefix = Objects.requireNonNullElse(query.first("annotation-prefix"), "");
        if (utf8(prefix).length > Annotation.NAME_BYTES_MAX
                || !CHARACTERS.matcher(prefix).matches()) {
            throw S3Error.INVALID_PREFIX.failure();
        }
        return prefix;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
