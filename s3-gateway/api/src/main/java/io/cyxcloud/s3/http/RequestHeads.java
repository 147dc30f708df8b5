package io.cyxcloud.s3.http;

import io.cyxcloud.s3.protocol.core.HeaderText;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.HostAndPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the head of a request, and applies the rules of RFC 9112 that Vert.x leaves open. */
final class RequestHeads {
    private static final Pattern ABSOLUTE_FORM =
            Pattern.compile(
                    "https?://([^/?#@]+)([/?].*)?", Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
    private static final Pattern HOST = Pattern.compile("[\\w.~%:\\[\\]-]*");

    private RequestHeads() {}

    /**
     * Returns the head with a target in origin form. The authority of a target in absolute form
     * replaces the Host header (RFC 9112, 3.2.2).
     *
     * @throws S3Exception BadRequest, InvalidURI, or NotImplemented for a transfer coding
     */
    static RequestHead of(HttpServerRequest request) {
        checkHost(request);
        checkTransferCoding(request);
        List<Map.Entry<String, String>> fields = new ArrayList<>();
        request.headers()
                .forEach((name, value) -> fields.add(Map.entry(name, HeaderText.decode(value))));
        String target = text(request.uri());
        if (!target.startsWith("/") && !isServerWideOptions(request)) {
            Matcher absolute = ABSOLUTE_FORM.matcher(target);
            if (!absolute.matches()) {
                throw S3Error.INVALID_URI.failure();
            }
            fields.removeIf(field -> field.getKey().equalsIgnoreCase("host"));
            fields.add(Map.entry("host", absolute.group(1)));
            String rest = target.substring(absolute.end(1));
            target = rest.startsWith("/") ? rest : "/" + rest;
        } else if (!request.headers().contains("Host")) { // HTTP/2 has no Host header
            HostAndPort authority = request.authority();
            if (authority != null) {
                fields.add(Map.entry("host", authority.toString()));
            }
        }
        return RequestHead.of(request.method().name(), target, Headers.of(fields));
    }

    /** Returns the text of a request target, in which clients may leave UTF-8 unescaped. */
    static String text(String target) {
        return HeaderText.readable(HeaderText.decode(target));
    }

    private static boolean isServerWideOptions(HttpServerRequest request) {
        return request.uri().equals("*") && request.method().name().equals("OPTIONS");
    }

    /** With two hosts, a proxy and the gateway could disagree on the bucket (RFC 9112, 3.2). */
    private static void checkHost(HttpServerRequest request) {
        List<String> hosts = request.headers().getAll("Host");
        boolean valid =
                hosts.isEmpty()
                        ? request.version() != HttpVersion.HTTP_1_1
                        : hosts.size() == 1 && HOST.matcher(hosts.getFirst()).matches();
        if (!valid) {
            throw S3Error.BAD_REQUEST.failure("A request must have exactly one valid Host header.");
        }
    }

    /** Any coding but chunked would be stored as part of the object (RFC 9112, 6.1). */
    private static void checkTransferCoding(HttpServerRequest request) {
        List<String> codings = request.headers().getAll("Transfer-Encoding");
        if (codings.isEmpty()) {
            return;
        }
        String coding = String.join(",", codings);
        if (!coding.equalsIgnoreCase("chunked") && !coding.equalsIgnoreCase("identity")) {
            throw S3Error.NOT_IMPLEMENTED
                    .failure("The only supported transfer coding is chunked.")
                    .with("Header", "Transfer-Encoding");
        }
    }
}
