package io.cyxcloud.s3.body;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.checksum.RunningChecksum;
import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.s3.auth.core.Authentication;
import io.cyxcloud.s3.auth.core.AwsChunkedDecoder;
import io.cyxcloud.s3.auth.core.BodyChecks;
import io.cyxcloud.s3.auth.core.ChunkSigner;
import io.cyxcloud.s3.auth.core.PayloadMode;
import io.cyxcloud.s3.auth.core.SigV4;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.Hashes;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The payload of an upload. It strips the framing, hashes bytes as they are read, and finally
 * verifies them against the length and digests that the client declared. Nothing read from it may
 * be committed before {@link #finish} returns. Not thread-safe.
 */
public final class Upload implements BodySource {
    /** S3's size limit for a single PUT or part. */
    public static final long LENGTH_BYTES_MAX = 5L << 30;

    /**
     * The digests of a verified body.
     *
     * @param md5 in hex
     * @param checksums in Base64, by algorithm
     */
    public record Digests(String md5, Map<String, String> checksums) {}

    private final BodySource plain;
    private final @Nullable AwsChunkedSource framed;
    private final BodyChecks checks;
    private long lengthBytes;
    private final MessageDigest md5 = MessageDigests.md5();
    private final @Nullable MessageDigest sha256;
    private final Map<ChecksumAlgorithm, RunningChecksum> checksums =
            new EnumMap<>(ChecksumAlgorithm.class);
    private long readBytes;
    private boolean ended;

    private Upload(
            BodySource wire,
            @Nullable AwsChunkedSource framed,
            BodyChecks checks,
            long lengthBytes) {
        this.plain = framed == null ? wire : framed;
        this.framed = framed;
        this.checks = checks;
        this.lengthBytes = lengthBytes;
        this.sha256 = checks.sha256() == null ? null : MessageDigests.sha256();
        if (checks.algorithm() != null) {
            compute(checks.algorithm());
        }
    }

    /**
     * Returns the upload of a request.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MissingContentLength, EntityTooLarge,
     *     InvalidArgument, or an error from {@link BodyChecks}
     */
    public static Upload of(RequestBody wire, Headers headers, Authentication signature) {
        return of(wire, headers, signature, BodyChecks.of(headers, signature.payload()));
    }

    /**
     * Returns the upload of a request whose S3 checksum header does not describe its body.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception as for {@link #of}
     */
    public static Upload withoutChecksum(
            RequestBody wire, Headers headers, Authentication signature) {
        BodyChecks checks = BodyChecks.withoutChecksum(headers, signature.payload());
        return of(wire, headers, signature, checks);
    }

    /** Returns the upload of a piece of a request's body, which has no digests of its own. */
    public static Upload of(BodySource piece, long lengthBytes) {
        return new Upload(piece, null, new BodyChecks(null, null, null, null), lengthBytes);
    }

    private static Upload of(
            RequestBody wire, Headers headers, Authentication signature, BodyChecks checks) {
        if (!(signature.payload() instanceof PayloadMode.Streaming mode)) {
            long length =
                    wire.isSelfDelimiting()
                            ? RequestBody.UNKNOWN_LENGTH
                            : checkLength(wire.lengthBytes());
            long decoded = decodedLength(headers);
            if (decoded != RequestBody.UNKNOWN_LENGTH && decoded != length) {
                // Otherwise the chunk framing would be stored as part of the object.
                throw S3Error.INVALID_REQUEST.failure(
                        "An aws-chunked body needs a STREAMING- value in x-amz-content-sha256.");
            }
            return new Upload(wire, null, checks, length);
        }
        long length = checkLength(decodedLength(headers));
        ChunkSigner signer = mode.signed() ? chain(signature) : null;
        return new Upload(
                wire,
                new AwsChunkedSource(wire, new AwsChunkedDecoder(mode, signer, length)),
                checks,
                length);
    }

    private static ChunkSigner chain(Authentication signature) {
        return switch (signature) {
            case SigV4.Verified verified -> ChunkSigner.of(verified);
            case Authentication.Unchained _, Authentication.Anonymous _ ->
                    throw S3Error.ACCESS_DENIED
                            .failure()
                            .because("Signed chunks need a Version 4 signature.");
        };
    }

    private static long checkLength(long length) {
        if (length == RequestBody.UNKNOWN_LENGTH) {
            throw S3Error.MISSING_CONTENT_LENGTH.failure();
        }
        if (length > LENGTH_BYTES_MAX) {
            throw tooLarge(length, LENGTH_BYTES_MAX);
        }
        return length;
    }

    /**
     * Returns the EntityTooLarge error. For a body of unknown length, pass the bytes read so far.
     */
    public static S3Exception tooLarge(long sizeBytes, long bytesMax) {
        return withSizes(S3Error.ENTITY_TOO_LARGE.failure(), sizeBytes, bytesMax);
    }

    private static S3Exception withSizes(S3Exception error, long sizeBytes, long bytesMax) {
        return error.with("ProposedSize", sizeBytes).with("MaxSizeAllowed", bytesMax);
    }

    private S3Exception wrongLength() {
        return S3Error.INCOMPLETE_BODY
                .failure()
                .with("NumberBytesExpected", lengthBytes)
                .with("NumberBytesProvided", readBytes);
    }

    private static long decodedLength(Headers headers) {
        String text = headers.first("x-amz-decoded-content-length");
        if (text == null) {
            return RequestBody.UNKNOWN_LENGTH;
        }
        try {
            long length = Long.parseLong(text);
            if (length >= 0) {
                return length;
            }
        } catch (NumberFormatException e) {
            // rejected below
        }
        throw S3Error.INVALID_ARGUMENT
                .failure("x-amz-decoded-content-length must be a number of bytes")
                .with("ArgumentName", "x-amz-decoded-content-length")
                .with("ArgumentValue", text);
    }

    /**
     * Returns the payload length without framing. For a self-delimiting body it is unknown until
     * the end.
     */
    public long lengthBytes() {
        return lengthBytes;
    }

    /** Returns whether the client sent Content-MD5 or an S3 checksum. */
    public boolean isChecked() {
        return checks.md5() != null || checks.algorithm() != null;
    }

    /** Also computes this checksum. Must be called before the first read. */
    public void compute(ChecksumAlgorithm algorithm) {
        checksums.computeIfAbsent(algorithm, ChecksumAlgorithm::start);
    }

    /** Returns the algorithm of the checksum that the client sends, or null. */
    public @Nullable ChecksumAlgorithm algorithm() {
        return checks.algorithm();
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        int before = into.position();
        int count = plain.read(into);
        if (count < 0) {
            ended = true;
            return count;
        }
        ByteBuffer piece = into.duplicate().flip().position(before);
        md5.update(piece.duplicate());
        if (sha256 != null) {
            sha256.update(piece.duplicate());
        }
        checksums.values().forEach(checksum -> checksum.update(piece));
        readBytes += count;
        if (lengthBytes != RequestBody.UNKNOWN_LENGTH && readBytes > lengthBytes) {
            throw wrongLength();
        }
        var _ = checkLength(readBytes);
        return count;
    }

    @Override
    public void onStall(Runnable paused) {
        plain.onStall(paused);
    }

    /** Reads the whole payload. Fails with EntityTooLarge if it exceeds {@code bytesMax}. */
    public byte[] readAll(int bytesMax) throws IOException {
        if (lengthBytes > bytesMax) {
            throw documentTooLarge(lengthBytes, bytesMax);
        }
        boolean known = lengthBytes != RequestBody.UNKNOWN_LENGTH;
        ByteBuffer all = ByteBuffer.allocate(known ? (int) lengthBytes : bytesMax + 1);
        while (all.hasRemaining() && read(all) >= 0) {
            // read until the buffer is full or the body ends
        }
        if (all.position() > bytesMax) {
            throw documentTooLarge(all.position(), bytesMax);
        }
        return Arrays.copyOf(all.array(), all.position());
    }

    private static S3Exception documentTooLarge(long sizeBytes, int bytesMax) {
        String message =
                "The request's document exceeds %d bytes. Shorten it, or split it over several requests."
                        .formatted(bytesMax);
        return withSizes(S3Error.ENTITY_TOO_LARGE.failure(message), sizeBytes, bytesMax);
    }

    /**
     * Reads to the end and checks length, Content-MD5, x-amz-content-sha256 and the S3 checksum.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception IncompleteBody, BadDigest,
     *     XAmzContentSHA256Mismatch, MalformedTrailerError
     */
    public Digests finish() throws IOException {
        ByteBuffer none = ByteBuffer.allocate(1);
        while (!ended) {
            read(none.clear()); // read() rejects any extra byte
        }
        if (lengthBytes == RequestBody.UNKNOWN_LENGTH) {
            lengthBytes = readBytes;
        }
        if (readBytes != lengthBytes) {
            throw wrongLength();
        }
        String md5Hex = Hashes.hex(md5.digest());
        if (checks.md5() != null && !checks.md5().equals(md5Hex)) {
            throw S3Error.BAD_DIGEST
                    .failure()
                    .with("ExpectedDigest", checks.md5())
                    // S3 mixes the two encodings in the same way
                    .with(
                            "CalculatedDigest",
                            Base64.getEncoder().encodeToString(HexFormat.of().parseHex(md5Hex)));
        }
        checkSha256();
        checkTrailers();
        return new Digests(md5Hex, checkedChecksums());
    }

    /** Only the announced checksum is verified, so no other may be present. */
    private void checkTrailers() {
        ChecksumAlgorithm announced = checks.algorithm();
        for (String name : framed == null ? Set.<String>of() : framed.trailers().keySet()) {
            if (announced == null || !announced.header().equals(name)) {
                throw S3Error.MALFORMED_TRAILER.failure(
                        "The trailer " + name + " was not announced in x-amz-trailer.");
            }
        }
    }

    private void checkSha256() {
        String claimed = checks.sha256();
        if (claimed == null || sha256 == null) {
            return;
        }
        String computed = Hashes.hex(sha256.digest());
        if (!computed.equals(claimed.toLowerCase(Locale.ROOT))) {
            throw S3Error.X_AMZ_CONTENT_SHA256_MISMATCH
                    .failure()
                    .with("ClientComputedContentSHA256", claimed)
                    .with("S3ComputedContentSHA256", computed);
        }
    }

    private Map<String, String> checkedChecksums() {
        Map<String, String> computed = new TreeMap<>();
        checksums.forEach((algorithm, running) -> computed.put(algorithm.name(), running.base64()));
        ChecksumAlgorithm algorithm = checks.algorithm();
        if (algorithm == null) {
            return computed;
        }
        String trailer = framed == null ? null : framed.trailers().get(algorithm.header());
        List<String> claimed =
                Stream.of(checks.checksum(), trailer).filter(Objects::nonNull).toList();
        if (claimed.isEmpty()) {
            throw S3Error.MALFORMED_TRAILER.failure();
        }
        if (!claimed.stream().allMatch(value -> value.equals(computed.get(algorithm.name())))) {
            throw S3Error.BAD_DIGEST.failure(
                    "The %s you specified did not match the calculated checksum."
                            .formatted(algorithm));
        }
        return computed;
    }
}
