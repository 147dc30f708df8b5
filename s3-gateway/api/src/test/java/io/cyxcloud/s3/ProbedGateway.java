package io.cyxcloud.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.s3.auth.core.AmzDate;
import io.cyxcloud.s3.auth.core.CanonicalRequest;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.PayloadMode;
import io.cyxcloud.s3.auth.core.SigningScope;
import io.cyxcloud.s3.dispatch.S3Dispatcher;
import io.cyxcloud.s3.operations.core.S3Api;
import io.cyxcloud.s3.protocol.core.Addressing;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.RequestContext;
import io.cyxcloud.s3.request.S3ErrorMapper;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The real dispatcher and handlers over in-memory metadata, with a fixed clock and ids. Every probe
 * starts from the same state, so equal requests have equal outcomes. Not thread-safe.
 */
final class ProbedGateway {
    static final long NOW_MS = 1_800_000_000_000L;

    /**
     * Everything that a request caused.
     *
     * @param response the headers and document, or the error's code and message
     * @param changes the commands sent to the metadata, which are the only way to change state
     */
    record Outcome(int status, String response, List<String> changes) {
        boolean succeeded() {
            return status / 100 == 2;
        }
    }

    private final Path masterKey;
    private final MemoryStreams streams = new MemoryStreams();
    private final List<String> changes = new CopyOnWriteArrayList<>();
    private final AtomicLong ids = new AtomicLong();
    private final InMemoryPlacement initial = new InMemoryPlacement(() -> NOW_MS);
    private S3Dispatcher dispatcher;
    private String uploadId = "";

    ProbedGateway(Path masterKey) {
        this.masterKey = masterKey;
        TestKeys.create(masterKey, ValidRequests.KMS_KEY, "probe");
        serve(initial);
        prepare(new Probe("PUT", "/empty", Map.of(), ""));
        prepare(
                new Probe(
                        "PUT",
                        "/bucket",
                        Map.of(
                                "x-amz-object-ownership",
                                "ObjectWriter",
                                "x-amz-bucket-object-lock-enabled",
                                "true"),
                        ""));
        prepare(new Probe("PUT", "/bucket/source", Map.of(), ValidRequests.CONTENT));
        prepare(new Probe("PUT", ValidRequests.UNLOCKED, Map.of(), ""));
        prepare(valid("PutObjectAnnotation"));
        ValidRequests.registerTarget(initial.metadata(), "bucket");
        prepare(valid("PutBucketPolicy"));
        prepare(valid("PutBucketInventoryConfiguration"));
        openUpload();
        prepare(valid("CompleteMultipartUpload"));
        openUpload();
        serve(initial.copy());
    }

    /** Sends the request, and then restores the initial state. */
    Outcome probe(Probe request) {
        ids.set(1_000);
        Outcome outcome = send(request);
        if (!outcome.changes().isEmpty()) {
            serve(initial.copy());
        }
        return outcome;
    }

    private void serve(InMemoryPlacement placement) {
        Metadata metadata = placement.metadata();
        Metadata recording =
                (Metadata)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {Metadata.class},
                                (_, method, arguments) -> call(metadata, method, arguments));
        try {
            dispatcher =
                    TestGateways.dispatcher(
                            new Addressing(List.of("localhost"), List.of()),
                            MemoryBackend.reproducible(
                                    recording,
                                    streams,
                                    masterKey,
                                    NOW_MS,
                                    () -> new UUID(ids.incrementAndGet(), 1)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void openUpload() {
        Probe create =
                valid("CreateMultipartUpload")
                        .with("x-amz-checksum-algorithm", "CRC32")
                        .with("x-amz-storage-class", "GLACIER")
                        .with("x-amz-object-lock-legal-hold", "OFF")
                        .with("x-amz-object-lock-mode", "COMPLIANCE")
                        .with("x-amz-object-lock-retain-until-date", "2998-01-01T00:00:00Z");
        uploadId = prepare(create).replaceAll("(?s).*<UploadId>(.*)</UploadId>.*", "$1");
        prepare(valid("UploadPart"));
    }

    static Probe valid(String operation) {
        return ValidRequests.of(S3Api.named(operation));
    }

    private String prepare(Probe request) {
        Outcome outcome = send(request);
        assertThat(outcome.succeeded()).as("%s: %s", request, outcome).isTrue();
        return outcome.response();
    }

    /** Calls the metadata and records the commands. */
    private @Nullable Object call(Metadata metadata, Method method, Object @Nullable [] arguments)
            throws Throwable {
        Object first = arguments == null ? "" : arguments[0];
        if (method.getName().equals("executeAll")) {
            ((List<?>) first).forEach(command -> changes.add(command.toString()));
        }
        if (method.getName().equals("execute") || method.getName().equals("deleteBucket")) {
            changes.add(
                    first instanceof BucketCommand.ConfigureBucket set && set.document() != null
                            ? set.setting() + new String(set.document().toArray(), ISO_8859_1)
                            : first
                                            instanceof
                                            ObjectCommand.UpdateEncryption
                                                    update // its keys are random
                                    ? update.version() + " " + update.encryption()
                                    : first.toString());
        }
        try {
            return method.invoke(metadata, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private Outcome send(Probe request) {
        changes.clear();
        try {
            Reply reply =
                    dispatcher.dispatch(
                            head(request),
                            MemoryBackend.body(request.body()),
                            new Peer("127.0.0.1", true),
                            new RequestContext("id"));
            String text = reply instanceof Reply.Document document ? document.text() : "";
            return new Outcome(
                    reply.status(), new TreeMap<>(reply.headers()) + text, List.copyOf(changes));
        } catch (RuntimeException failure) {
            S3Exception e = S3ErrorMapper.toS3Exception(failure);
            if (e == null) {
                throw failure;
            }
            return new Outcome(
                    e.error().status(), e.error().code() + ": " + e.text(), List.copyOf(changes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private RequestHead head(Probe request) {
        Map<String, String> headers = new TreeMap<>(request.fields());
        headers.keySet().removeIf(name -> name.startsWith("?"));
        headers.put("host", "localhost");
        String target = request.target().replace(ValidRequests.UPLOAD, uploadId);
        if (request.fields().containsKey("?delete")
                && !target.toLowerCase(Locale.ROOT).contains("content-md5")) {
            byte[] md5 = MessageDigests.md5().digest(request.body().getBytes(UTF_8));
            headers.putIfAbsent("content-md5", Base64.getEncoder().encodeToString(md5));
        }
        if (!request.body().startsWith("--b")) { // a form must not be signed
            sign(request.method(), target, headers, NOW_MS, MemoryBackend.ROOT);
        }
        return RequestHead.of(request.method(), target, Headers.of(headers));
    }

    /** Adds the SigV4 headers to a sorted map of headers. */
    static void sign(
            String method, String target, Map<String, String> headers, long nowMs, Credential key) {
        String date = AmzDate.format(nowMs);
        headers.put("x-amz-date", date);
        String payload = headers.computeIfAbsent("x-amz-content-sha256", _ -> PayloadMode.UNSIGNED);
        List<String> names = new ArrayList<>(headers.keySet());
        SigningScope scope = new SigningScope(date.substring(0, 8), "us-east-1", "s3");
        String canonical =
                CanonicalRequest.of(
                        RequestHead.of(method, target, Headers.of(headers)), names, payload);
        String signature =
                scope.key(key.secretKey())
                        .sign(CanonicalRequest.stringToSign(canonical, date, scope));
        headers.put(
                "authorization",
                "AWS4-HMAC-SHA256 Credential=%s/%s,SignedHeaders=%s,Signature=%s"
                        .formatted(
                                key.accessKey(), scope.text(), String.join(";", names), signature));
    }
}
