package io.cyxcloud.s3.operations.core;

import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.util.List;

/**
 * How the gateway treats one query parameter, header or XML element of a request. Immutable.
 *
 * @param reason a sentence for error messages and documentation; empty only if implemented
 * @param values the accepted values, compared without case; empty if the table does not limit them
 * @param repeatable whether it may occur more than once: a list header or a repeated element
 */
public record Member(Support support, String reason, List<String> values, boolean repeatable) {
    /** How a request that contains the member is treated. */
    public enum Support {
        /** A handler acts on it. A value outside {@link #values} is invalid (400). */
        IMPLEMENTED,
        /** Dropping it is safe. A value outside {@link #values} is not implemented (501). */
        IGNORED,
        /** The request fails with 501 before its handler changes anything. */
        REJECTED,
        /** The document's parser rejects it, because S3 defines a more specific error. */
        REJECTED_BY_PARSER
    }

    public Member {
        values = List.copyOf(values);
        if (reason.isEmpty() != (support == Support.IMPLEMENTED)) {
            throw new IllegalArgumentException(support + " with the reason '" + reason + "'");
        }
    }

    /**
     * Checks one occurrence.
     *
     * @param name the member's name in {@link Members}
     * @throws S3Exception NotImplemented, InvalidArgument or MalformedXML
     */
    void check(String name, String value) {
        if (support == Support.REJECTED) {
            throw notImplemented(name, "is not implemented. " + reason);
        }
        if (values.isEmpty() || values.stream().anyMatch(value.strip()::equalsIgnoreCase)) {
            return;
        }
        String expected = "must be " + String.join(" or ", values) + ".";
        throw support == Support.IMPLEMENTED
                ? invalid(name, expected).with("ArgumentValue", value)
                : notImplemented(name, expected + " " + reason);
    }

    static S3Exception notImplemented(String name, String problem) {
        return failure(S3Error.NOT_IMPLEMENTED, name, problem);
    }

    static S3Exception invalid(String name, String problem) {
        S3Error error = name.startsWith("/") ? S3Error.MALFORMED_XML : S3Error.INVALID_ARGUMENT;
        return failure(error, name, problem);
    }

    private static S3Exception failure(S3Error error, String name, String problem) {
        boolean parameter = name.startsWith("?");
        String kind = parameter ? "query parameter" : name.startsWith("/") ? "element" : "header";
        String bare = parameter ? name.substring(1) : name;
        boolean header = kind.equals("header") && error == S3Error.NOT_IMPLEMENTED;
        return error.failure("The %s '%s' %s".formatted(kind, bare, problem))
                .with(header ? "Header" : "ArgumentName", bare);
    }
}
