package io.cyxcloud.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.s3.auth.core.AmzDate;
import io.cyxcloud.s3.auth.core.Authenticator;
import io.cyxcloud.s3.auth.core.AwsChunkedDecoder;
import io.cyxcloud.s3.auth.core.ChunkSigner;
import io.cyxcloud.s3.auth.core.PayloadMode;
import io.cyxcloud.s3.auth.core.RequestSigner;
import io.cyxcloud.s3.auth.core.SigV2;
import io.cyxcloud.s3.auth.core.SigV4;
import io.cyxcloud.s3.auth.core.SigningKey;
import io.cyxcloud.s3.auth.core.SigningScope;
import io.cyxcloud.s3.operations.core.ApiOperation;
import io.cyxcloud.s3.operations.core.S3Api;
import io.cyxcloud.s3.protocol.core.Addressing;
import io.cyxcloud.s3.protocol.core.ByteRange;
import io.cyxcloud.s3.protocol.core.HeaderText;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.HttpDate;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.UriCodec;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.testkit.FuzzTarget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Fuzz targets for signatures and request bodies. Signatures are computed for each input. */
class RequestFuzzTest {
    private static final long NOW_MS = ProbedGateway.NOW_MS;
    private static final String DATE = AmzDate.format(NOW_MS);
    private static final SigningScope SCOPE =
            new SigningScope(DATE.substring(0, 8), "us-east-1", "s3");
    private static final SigningKey KEY = SCOPE.key(MemoryBackend.ROOT.secretKey());
    private static final List<Class<?>> ERRORS = List.of(S3Exception.class);
    private static final String FORM = "multipart/form-data; boundary=b";
    private static final String V4 =
            "/b/k?acl\nhost:h\nx-amz-content-sha256:UNSIGNED-PAYLOAD\nx-amz-date:%s\nauthorization:%s Credential=k/%s,Signature=@4,SignedHeaders=host;x-amz-date"
                    .formatted(DATE, SigV4.ALGORITHM, SCOPE.text());

    /** An input is a request target and header lines. @2 and @4 stand for the signature. */
    static FuzzTarget signatures() {
        var authenticator = new Authenticator(Regions.of("us-east-1"), true);
        var keys = new MemoryCredentials(MemoryBackend.ROOT);
        var addressing = new Addressing(List.of("h"), List.of());
        Consumer<String> verify =
                text -> {
                    RequestHead head = head(text);
                    authenticator.authenticate(
                            head,
                            addressing.resolve(head.headers().first("host"), head.path()),
                            keys,
                            NOW_MS);
                };
        String query =
                new RequestSigner("k", "s", null, "us-east-1", "s3")
                        .presign(head("/%C3%A4?a=b\nhost:b.h"), 60, NOW_MS);
        List<byte[]> seeds =
                FuzzTarget.bytes(
                        V4,
                        "/%C3%A4?" + query.replaceFirst("\\w{64}", "@4") + "\nhost:b.h",
                        "/b/k?uploads\nx-amz-meta-a:b\nauthorization:AWS k:@2\ndate:"
                                + HttpDate.format(NOW_MS),
                        "/b/k?AWSAccessKeyId=k&Expires=1900000000&Signature=@2&x-amz-acl=private");
        return new FuzzTarget(
                16,
                seeds,
                ERRORS,
                input -> {
                    String text = new String(input, ISO_8859_1);
                    try {
                        verify.accept(text);
                    } catch (S3Exception e) {
                        String toSign = e.details().get("StringToSign");
                        if (toSign == null) {
                            throw e;
                        }
                        String v2 = SigV2.sign(MemoryBackend.ROOT, toSign);
                        verify.accept(
                                text.replaceFirst("@4", KEY.sign(toSign))
                                        .replaceFirst("=@2", "=" + UriCodec.encode(v2))
                                        .replaceFirst("@2", v2));
                    }
                });
    }

    private static RequestHead head(String text) {
        String[] lines = HeaderText.decode(text).split("\n", -1);
        return RequestHead.of(
                "PUT",
                lines[0],
                Headers.of(
                        Stream.of(lines)
                                .skip(1)
                                .map(line -> line.split(":", 2))
                                .filter(pair -> pair.length == 2)
                                .map(pair -> Map.entry(pair[0], pair[1]))
                                .toList()));
    }

    /**
     * An input is a byte each for mode, length and fragment size, and the body. @ is a signature.
     */
    static FuzzTarget chunks() {
        String signed = "\3\2" + "3;chunk-signature=@\r\nabc\r\n0;chunk-signature=@\r\n\r\n";
        Pattern signable = Pattern.compile("=@(?=\r\n(.*))|(?m)^(.*)\r\nx-amz-trailer-signature:@");
        List<byte[]> seeds =
                FuzzTarget.bytes(
                        "\0" + signed,
                        "\1" + signed + "a:b\r\nx-amz-trailer-signature:@\r\n\r\n",
                        "\2\3\7" + "1\r\na\r\n2\r\nbc\r\n0\r\na:b\r\n\r\n");
        return new FuzzTarget(
                16,
                seeds,
                ERRORS,
                input -> {
                    if (input.length < 3) {
                        return;
                    }
                    var writer = new ChunkSigner(KEY, SCOPE, DATE, "seed");
                    String body =
                            signable.matcher(new String(input, 3, input.length - 3, ISO_8859_1))
                                    .replaceAll(match ->
                                            match.group(1) == null
                                                    ? "$2\r\nx-amz-trailer-signature:"
                                                            + writer.trailer(match.group(2) + "\n")
                                                    : "="
                                                            + writer.chunk(
                                                                    MessageDigests.sha256Hex(
                                                                            match.group(1))));
                    // The last chunk has no line of data.
                    ByteBuffer in =
                            ISO_8859_1.encode(body.replaceFirst("(\n0;.*\r\n)\r\n(?=.)", "$1"));
                    var modes = PayloadMode.Streaming.values();
                    var mode = modes[Math.floorMod(input[0], modes.length)];
                    ByteBuffer out = ByteBuffer.allocate(input[1] & 0xff);
                    var decoder =
                            new AwsChunkedDecoder(
                                    mode,
                                    mode.signed()
                                            ? new ChunkSigner(KEY, SCOPE, DATE, "seed")
                                            : null,
                                    out.capacity());
                    for (int end = in.limit(); in.position() < end && !decoder.finished(); ) {
                        decoder.decode(
                                in.limit(Math.min(end, in.position() + 1 + (input[2] & 0xff))),
                                out);
                    }
                    decoder.endOfInput();
                    assertThat(out.remaining()).isZero();
                });
    }

    /** An input is a line each for content type and policy, and a form with @P, @2 and @4. */
    static FuzzTarget forms() throws IOException {
        ProbedGateway gateway = gateway();
        String policy =
                FORM
                        + """

                        {"expiration":"2999-01-01T00:00:00Z","conditions":[{"bucket":"bucket"},["eq","$key","f"],\
                        ["content-length-range",1,"9"],["starts-with","$x-amz-algorithm",""],\
                        ["starts-with","$x-amz-date",""],["starts-with","$x-amz-credential",""]]}
                        """;
        List<byte[]> seeds =
                FuzzTarget.bytes(
                        policy
                                + form(
                                        "f",
                                        "key=${filename}",
                                        "policy=@P",
                                        "AWSAccessKeyId=k",
                                        "signature=@2"),
                        policy
                                + form(
                                        "f",
                                        "key=f",
                                        "policy=@P",
                                        "x-amz-signature=@4",
                                        "x-amz-date=" + DATE,
                                        "x-amz-algorithm=" + SigV4.ALGORITHM,
                                        "x-amz-credential=k/" + SCOPE.text()),
                        FORM
                                + "\n\n"
                                + form("f", "key=a", "x-amz-meta-a=b", "redirect=http://a/b?c#d"));
        return new FuzzTarget(
                16,
                seeds,
                ERRORS,
                input -> {
                    String[] parts = (new String(input, UTF_8) + "\n\n").split("\n", 3);
                    String encoded = Base64.getEncoder().encodeToString(parts[1].getBytes(UTF_8));
                    String body =
                            parts[2].replaceFirst("@P", encoded)
                                    .replaceFirst("@4", KEY.sign(encoded))
                                    .replaceFirst("@2", SigV2.sign(MemoryBackend.ROOT, encoded));
                    send(
                            gateway,
                            new Probe("POST", "/bucket", Map.of("content-type", parts[0]), body));
                });
    }

    private static String form(String filename, String... fields) {
        String part = "--b\r\nContent-Disposition: form-data; name=";
        return Stream.of(fields)
                        .map(field -> part + field.replaceFirst("=", "\r\n\r\n") + "\r\n")
                        .collect(Collectors.joining())
                + part
                + "\"file\"; filename=\""
                + filename
                + "\"\r\n\r\ntext\r\n--b--\r\n";
    }

    /** An input is a document. It goes to an operation that takes its root element. */
    static FuzzTarget xml() throws IOException {
        ProbedGateway gateway = gateway();
        Map<String, Probe> byRoot = new TreeMap<>();
        List<byte[]> seeds = new ArrayList<>();
        for (ApiOperation api : S3Api.OPERATIONS) {
            if (api.root() == null || byRoot.containsKey(api.root())) {
                continue;
            }
            Probe valid = ValidRequests.of(api);
            byRoot.put(api.root(), valid);
            api.members().all().keySet().stream()
                    .filter(name -> name.startsWith("/"))
                    .map(name ->
                            api.members().hasChildren(name)
                                    ? valid
                                    : valid.with(
                                            name,
                                            name.matches(".*(Date|Time)")
                                                    ? "2999-01-01T00:00:00Z"
                                                    : "1"))
                    .distinct()
                    .forEach(probe -> seeds.add(probe.body().getBytes(UTF_8)));
        }
        // A seed for each element helps the fuzzer even if the operation rejects its value.
        return new FuzzTarget(
                16,
                seeds,
                ERRORS,
                input -> {
                    Probe to = byRoot.get(XmlElement.parse(input, null).name());
                    if (to != null) {
                        assertThat(
                                        gateway.probe(
                                                        new Probe(
                                                                to.method(),
                                                                to.path(),
                                                                to.fields(),
                                                                new String(input, UTF_8)))
                                                .status())
                                .isNotEqualTo(500);
                    }
                });
    }

    private static ProbedGateway gateway() throws IOException {
        return new ProbedGateway(
                Files.createTempDirectory(Path.of("target"), "fuzz").resolve("key"));
    }

    private static void send(ProbedGateway gateway, Probe request) {
        ProbedGateway.Outcome outcome = gateway.probe(request);
        assertThat(outcome.status()).isNotEqualTo(500);
        if (outcome.status() >= 400) {
            throw S3Error.INVALID_REQUEST.failure(outcome.response());
        }
    }

    @Test
    void targetsAcceptTheirSeeds() throws Exception {
        for (FuzzTarget target : List.of(signatures(), chunks(), forms(), xml())) {
            target.checkSeeds();
        }
    }

    @Test
    void aHeaderIsSignedOnlyOnce() {
        assertThat(signatures().accepts(V4 + ";a\na:b")).isTrue();
        assertThat(signatures().accepts(V4 + ";a".repeat(2_000) + "\na:" + "b".repeat(4_000)))
                .isFalse();
    }

    @Test
    void signingAllocatesNothingPerCharacter() {
        var signing =
                new FuzzTarget(
                        1,
                        List.of(),
                        ERRORS,
                        input -> KEY.sign(HeaderText.decode(new String(input, ISO_8859_1))));

        assertThat(signing.accepts("a\u00b7".repeat(20_000))).isTrue();
        assertThat(signing.accepts("a\u00b7".repeat(16_000).getBytes(UTF_8))).isTrue();
    }

    @Test
    void aDateBeyondTheRangeOfMillisecondsIsInvalid() {
        assertThat(HttpDate.parse("Sat, 01 Jan +400000000 00:00:00 GMT")).isNull();
    }

    @Test
    void aFileNameDoesNotMultiplyTheKey() throws IOException {
        assertThat(
                        forms().accepts(
                                        FORM
                                                + "\n\n"
                                                + form(
                                                        "f".repeat(8_000),
                                                        "key=" + "${filename}".repeat(1_000))))
                .isFalse();
    }

    /** Jackson reports it with an IOException that is no JsonProcessingException. */
    @Test
    void aPolicyInAnInvalidEncodingIsAClientError() throws IOException {
        String body = form("f", "key=a", "policy=@P", "AWSAccessKeyId=k", "signature=@2");

        assertThat(forms().accepts(FORM + "\n\0\0\0{abcd\n" + body)).isFalse();
    }

    @Test
    void fieldsShareOneBuffer() throws IOException {
        String[] fields = IntStream.range(0, 500).mapToObj(i -> i + "=").toArray(String[]::new);
        assertThat(forms().accepts(FORM + "\n\n" + form("f", fields))).isFalse();
    }

    @Test
    void aBoundaryIsParsedInLinearTime() throws IOException {
        assertThat(forms().accepts((FORM + "b".repeat(16_000) + ";\u2028;\n\n--b").getBytes(UTF_8)))
                .isFalse();
    }

    @Test
    void aRangeIsParsedInLinearTime() {
        var ranges =
                new FuzzTarget(
                        1, List.of(), ERRORS, input -> ByteRange.of(new String(input, UTF_8), 1));
        assertThat(ranges.accepts("bytes=" + " ".repeat(16_000) + "x")).isTrue();
    }
}
