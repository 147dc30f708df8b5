package io.cyxcloud.e2e.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.s3.protocol.core.Hashes;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.UriCodec;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/**
 * Generates requests from seeds: realistic signed requests with some edge-case values, often
 * corrupted afterwards. Thread-safe.
 */
final class RequestFuzzer {
    /**
     * A generated request.
     *
     * @param bytes the raw request, one character per byte
     * @param complete whether the body announced by the headers is complete, so that a response is
     *     required
     */
    record FuzzedRequest(String method, String bytes, boolean complete) {}

    /**
     * Matches the text between tildes in a template, which may be replaced by one of {@link
     * #EDGE_VALUES}.
     */
    private static final Pattern PLACEHOLDER = Pattern.compile("~([^~]*)~");

    private static final int EDGE_VALUE_PERCENT = 12;
    private static final int DAMAGED_PERCENT = 25;

    private static final List<String> METHODS =
            List.of("GET", "GET", "PUT", "PUT", "PUT", "POST", "DELETE", "HEAD", "OPTIONS");

    private static final List<String> EDGE_VALUES =
            List.of(
                    "",
                    "0",
                    "-1",
                    "1",
                    "10001",
                    "2147483648",
                    "9223372036854775807",
                    "99999999999999999999999",
                    "1e999",
                    "true",
                    "null",
                    "*",
                    "\"",
                    "\"\"",
                    "%",
                    "%zz",
                    "%00",
                    "%0d%0aX: y",
                    "../..",
                    "/",
                    "//",
                    "\u00e9\u20ac",
                    "\ud83d\ude00",
                    "\u0001",
                    "\t",
                    "a=b&c=d&a=b",
                    "<a>&amp;</a>",
                    "x".repeat(300),
                    "y".repeat(9_000),
                    "0001-01-01T00:00:00Z",
                    "+999999999-12-31T23:59:59Z",
                    "2026-13-45T99:99:99Z",
                    "Thu, 01 Jan 1970 00:00:00 GMT",
                    "00000000-0000-0000-0000-000000000000");

    private final RawSigner s3;
    private final RawSigner iam;
    private final String bucket;
    private final List<String> uploads;

    /** Creates a fuzzer for a bucket and its multipart uploads. */
    RequestFuzzer(AwsCredentials credentials, String bucket, List<String> uploads) {
        this.s3 = new RawSigner(credentials, "s3");
        this.iam = new RawSigner(credentials, "iam");
        this.bucket = bucket;
        this.uploads = uploads;
    }

    /** Generates a request. The same seed yields the same request, except for its timestamp. */
    FuzzedRequest generate(long seed) {
        Random random = new Random(seed);
        for (int i = 0; i < 3; i++) {
            random.nextInt(); // Adjacent seeds produce similar first values.
        }
        return new Draft(random).finish();
    }

    /** A request under construction. */
    private final class Draft {
        private final Random random;
        private final SortedMap<String, String> headers = new TreeMap<>();
        private String method;
        private String target;
        private byte[] body = {};
        private boolean complete = true;

        Draft(Random random) {
            this.random = random;
            this.method = any(METHODS);
            this.target = "/" + (chance(95) ? bucket : expand("~no-such-bucket~", true));
            if (chance(65)) {
                target += "/" + expand(any(RequestTemplates.KEYS), true);
            }
            headers.put("host", chance(97) ? "localhost" : any(RequestTemplates.HOSTS));
        }

        FuzzedRequest finish() {
            if (chance(4)) {
                return iamRequest();
            }
            RequestTemplates.Subresource topic =
                    chance(40)
                            ? RequestTemplates.PLAIN
                            : any(
                                    RequestTemplates.subresources(
                                            method, target.indexOf('/', 1) > 0));
            addQuery(topic);
            for (int i = random.nextInt(4); i > 0; i--) {
                addHeader(any(RequestTemplates.HEADERS));
            }
            if (method.equals("PUT") || method.equals("POST") || chance(2)) {
                body = body(topic);
            }
            return damaged(signed(s3, payloadHash()));
        }

        private FuzzedRequest iamRequest() {
            method = "POST";
            target = "/";
            body = expand(any(RequestTemplates.ACCOUNT_FORMS), true).getBytes(UTF_8);
            headers.put("content-type", "application/x-www-form-urlencoded");
            return damaged(signed(iam, Hashes.hex(MessageDigests.sha256().digest(body))));
        }

        private void addQuery(RequestTemplates.Subresource topic) {
            String about = topic.query().replace("~u~", "~" + any(uploads) + "~");
            StringBuilder query = new StringBuilder(expand(about, true));
            for (int i = chance(70) ? 0 : random.nextInt(4); i > 0; i--) {
                query.append(query.isEmpty() ? "" : "&")
                        .append(expand(any(RequestTemplates.PARAMETERS), true));
            }
            target += query.isEmpty() ? "" : "?" + query;
        }

        private void addHeader(String template) {
            int colon = template.indexOf(':');
            headers.put(template.substring(0, colon), expand(template.substring(colon + 1), false));
        }

        private byte[] body(RequestTemplates.Subresource topic) {
            if (!topic.document().isEmpty() && chance(90)) {
                return expand(topic.document(), false).getBytes(UTF_8);
            }
            byte[] bytes = new byte[random.nextInt(chance(90) ? 200 : 70_000)];
            random.nextBytes(bytes);
            if (method.equals("POST") && chance(60)) {
                headers.put(
                        "content-type", "multipart/form-data; boundary=" + expand("~b~", false));
                return expand(RequestTemplates.FORM, false).getBytes(UTF_8);
            }
            return bytes;
        }

        /**
         * Chooses the payload hash and, for streaming payloads, applies aws-chunked framing to the
         * body.
         */
        private String payloadHash() {
            int kind = random.nextInt(100);
            if (kind < 45) {
                return RawSigner.UNSIGNED;
            }
            if (kind < 70) {
                return Hashes.hex(MessageDigests.sha256().digest(body));
            }
            if (kind < 75) {
                return any(EDGE_VALUES);
            }
            headers.put("x-amz-decoded-content-length", expand("~" + body.length + "~", false));
            headers.put("x-amz-trailer", expand("~x-amz-checksum-crc32~", false));
            frame();
            return kind < 92
                    ? "STREAMING-UNSIGNED-PAYLOAD-TRAILER"
                    : "STREAMING-AWS4-HMAC-SHA256-PAYLOAD" + (kind < 96 ? "" : "-TRAILER");
        }

        private void frame() {
            ByteArrayOutputStream framed = new ByteArrayOutputStream();
            int at = 0;
            while (at < body.length) {
                int size = Math.min(body.length - at, 1 + random.nextInt(20_000));
                framed.writeBytes(
                        expand("~" + Integer.toHexString(size) + "~\r\n", false).getBytes(UTF_8));
                framed.write(body, at, size);
                framed.writeBytes("\r\n".getBytes(UTF_8));
                at += size;
            }
            framed.writeBytes(
                    expand("0\r\nx-amz-checksum-crc32:~AAAAAA==~\r\n\r\n", false).getBytes(UTF_8));
            body = framed.toByteArray();
        }

        private FuzzedRequest signed(RawSigner signer, String payloadHash) {
            boolean chunked = body.length > 0 && chance(5);
            if (chunked) {
                headers.put("transfer-encoding", "chunked");
                body = httpChunk(body);
            } else if (body.length > 0 || !method.equals("GET")) {
                String length = expand("~" + body.length + "~", false);
                headers.put("content-length", length);
                complete = length.equals("" + body.length);
            }
            SortedMap<String, String> sent = headers;
            try {
                if (chance(95)) {
                    sent = signer.sign(method, target, headers, payloadHash);
                }
            } catch (S3Exception e) {
                // Send the request unsigned.
            }
            String headerBlock = RawSigner.headerBlock(method, target, sent);
            return new FuzzedRequest(
                    method,
                    new String(headerBlock.getBytes(UTF_8), ISO_8859_1)
                            + new String(body, ISO_8859_1),
                    complete);
        }

        private static byte[] httpChunk(byte[] content) {
            ByteArrayOutputStream chunks = new ByteArrayOutputStream();
            chunks.writeBytes((Integer.toHexString(content.length) + "\r\n").getBytes(UTF_8));
            chunks.writeBytes(content);
            chunks.writeBytes("\r\n0\r\n\r\n".getBytes(UTF_8));
            return chunks.toByteArray();
        }

        /** Randomly deletes, repeats, inserts or changes bytes in some requests. */
        private FuzzedRequest damaged(FuzzedRequest request) {
            if (!chance(DAMAGED_PERCENT)) {
                return request;
            }
            StringBuilder bytes = new StringBuilder(request.bytes());
            for (int i = random.nextInt(3); i >= 0 && !bytes.isEmpty(); i--) {
                int from = random.nextInt(bytes.length());
                int to = Math.min(bytes.length(), from + 1 + random.nextInt(chance(80) ? 4 : 400));
                byte[] noise = new byte[to - from];
                random.nextBytes(noise);
                switch (random.nextInt(4)) {
                    case 0 -> bytes.delete(from, to);
                    case 1 -> bytes.replace(from, to, new String(noise, ISO_8859_1));
                    case 2 -> bytes.insert(to, bytes.substring(from, to));
                    default ->
                            bytes.insert(
                                    from, any(EDGE_VALUES).replaceAll("[^\u0000-\u00ff]", "?"));
                }
            }
            return new FuzzedRequest(request.method(), bytes.toString(), false);
        }

        private String expand(String template, boolean encoded) {
            return PLACEHOLDER
                    .matcher(template)
                    .replaceAll(place -> {
                        String usual = place.group(1);
                        if (!chance(EDGE_VALUE_PERCENT)) {
                            return Matcher.quoteReplacement(usual);
                        }
                        String edgeValue = any(EDGE_VALUES);
                        return Matcher.quoteReplacement(
                                encoded && chance(80) ? UriCodec.encode(edgeValue) : edgeValue);
                    });
        }

        private boolean chance(int percent) {
            return random.nextInt(100) < percent;
        }

        private <T> T any(List<T> all) {
            return all.get(random.nextInt(all.size()));
        }
    }
}
