package io.cyxcloud.s3.operations.core;

import io.cyxcloud.s3.protocol.core.HeaderText;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Operation;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.RequestHead;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A request bound to an implemented operation. Immutable.
 *
 * @param head the normalized request, which authorization and handlers must both use: every member
 *     has one value, and headers that were sent in the query string are among the headers. Its
 *     signature can no longer be verified
 */
public record ApiRequest(ApiOperation api, Operation operation, RequestHead head) {
    private static final Pattern HEADER_NAME = Pattern.compile("[!#$%&'*+.^_`|~0-9a-z-]+");

    /** Authentication has already read these, so it is too late to take them from the query. */
    private static final Set<String> SIGNATURE_HEADERS =
            Set.of("x-amz-content-sha256", "x-amz-date", "x-amz-security-token");

    private static final String CRC32 = "x-amz-checksum-crc32";
    private static final String CRC32_OF_EMPTY_BODY = "AAAAAA==";

    /**
     * Checks the query and normalizes the request.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception NotImplemented for a parameter that the
     *     operation would drop; InvalidArgument for a member with conflicting values
     */
    static ApiRequest bind(ApiOperation api, Operation operation, RequestHead head) {
        Map<String, String> parameters = new HashMap<>();
        Map<String, String> queryHeaders = new TreeMap<>();
        List<Query.Parameter> query = new ArrayList<>();
        for (Query.Parameter parameter : head.query().parameters()) {
            String name = "?" + parameter.name();
            String header = parameter.name().toLowerCase(Locale.ROOT);
            Member member = api.members().find(name);
            if (member != null) {
                member.check(name, parameter.value());
                if (!member.repeatable()) {
                    putOnce(parameters, name, parameter.value());
                }
                query.add(parameter);
            } else if (isHeader(api, header)) {
                putOnce(queryHeaders, header, headerValue(header, parameter.value()));
            } else if (!api.route().isRead() || S3Api.changesRead(api, parameter.name())) {
                throw Member.notImplemented(
                        name,
                        name.startsWith("?replication-")
                                ? "is not implemented. In place of 'mc replicate', use 'cyxcloud replication'."
                                : "is not implemented for " + api.name() + ".");
            }
        }
        // The JavaScript SDK presigns before the body is known, and adds this to every PUT URL.
        if (queryHeaders.remove(CRC32, CRC32_OF_EMPTY_BODY)) {
            queryHeaders.remove("x-amz-sdk-checksum-algorithm", "CRC32");
        }
        Map<String, String> headers = singleValued(api, head.headers());
        queryHeaders.forEach((name, value) -> putOnce(headers, name, value));
        return new ApiRequest(
                api,
                operation,
                new RequestHead(
                        head.method(), head.rawPath(), new Query(query), Headers.of(headers)));
    }

    private static boolean isHeader(ApiOperation api, String name) {
        return !name.startsWith("/")
                && !name.startsWith("?")
                && !SIGNATURE_HEADERS.contains(name)
                && api.members().find(name) != null;
    }

    private static String headerValue(String name, String value) {
        if (!HEADER_NAME.matcher(name).matches() || !HeaderText.isValid(value)) {
            throw Member.invalid("?" + name, "has characters that a header cannot contain.");
        }
        return value.trim();
    }

    /** Handlers read one value per header, so list headers are joined (RFC 9110, 5.3). */
    private static Map<String, String> singleValued(ApiOperation api, Headers sent) {
        Map<String, String> headers = new HashMap<>();
        for (String name : sent.names()) {
            Member member = api.members().find(name);
            for (String value : sent.all(name)) {
                if (member == null) {
                    headers.putIfAbsent(name, value);
                } else if (member.repeatable()) {
                    headers.merge(name, value.trim(), (first, next) -> first + "," + next);
                } else {
                    putOnce(headers, name, value.trim());
                }
            }
        }
        return headers;
    }

    private static void putOnce(Map<String, String> values, String name, String value) {
        String earlier = values.putIfAbsent(name, value);
        if (earlier != null && !earlier.equals(value)) {
            throw Member.invalid(name, "was sent more than once with different values.");
        }
    }
}
