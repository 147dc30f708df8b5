package io.cyxcloud.s3.auth.core;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.s3.protocol.core.Hashes;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A byte-level state machine that strips the aws-chunked framing from a body. Input may arrive in
 * fragments of any size. Each chunk's signature is verified at the chunk's end, after its data has
 * been output, so callers must not commit anything before {@link #finished()}.
 *
 * <pre>
 * body    = *(size [";chunk-signature=" hex] CRLF data CRLF) "0" [";chunk-signature=" hex] CRLF tail
 * tail    = CRLF / *(name ":" value CRLF) ["x-amz-trailer-signature:" hex CRLF] CRLF
 * </pre>
 *
 * Not thread-safe.
 */
public final class AwsChunkedDecoder {
    /** Maximum line length. A size line with its signature is about 100 bytes. */
    static final int LINE_BYTES_MAX = 1024;

    static final int TRAILERS_MAX = 8;

    private static final String SIGNATURE = "chunk-signature=";
    private static final String TRAILER_SIGNATURE = "x-amz-trailer-signature";

    private enum State {
        SIZE,
        DATA,
        DATA_CR,
        DATA_LF,
        TRAILER,
        END
    }

    private final @Nullable ChunkSigner signer;
    private final boolean trailing;
    private final MessageDigest chunkHash = MessageDigests.sha256();
    private final byte[] line = new byte[LINE_BYTES_MAX];
    private final Map<String, String> trailers = new TreeMap<>();
    private int lineLength;
    private State state = State.SIZE;
    private long bodyBytesRemaining; // declared, but not yet covered by a chunk header
    private long chunkBytesRemaining;
    private String claimedSignature = "";
    private boolean trailerVerified;

    /**
     * Creates a decoder for one body.
     *
     * @param signer null if the chunks are not signed
     * @param decodedLength length of the body without framing
     */
    public AwsChunkedDecoder(
            PayloadMode.Streaming mode, @Nullable ChunkSigner signer, long decodedLength) {
        if (mode.signed() != (signer != null)) {
            throw new IllegalArgumentException(
                    mode + ": a signer is required for signed modes and only for those");
        }
        this.signer = signer;
        this.trailing = mode.trailer();
        this.bodyBytesRemaining = decodedLength;
    }

    /**
     * Decodes until {@code in} is empty, {@code out} is full or the body ends.
     *
     * @throws S3Exception SignatureDoesNotMatch, IncompleteBody, InvalidRequest,
     *     MalformedTrailerError
     */
    public void decode(ByteBuffer in, ByteBuffer out) {
        while (in.hasRemaining() && state != State.END) {
            switch (state) {
                case SIZE -> {
                    if (readLine(in)) {
                        size(takeLine());
                    }
                }
                case DATA -> {
                    if (!out.hasRemaining()) {
                        return;
                    }
                    data(in, out);
                }
                case DATA_CR -> {
                    expect(in.get(), '\r');
                    state = State.DATA_LF;
                }
                case DATA_LF -> {
                    expect(in.get(), '\n');
                    state = State.SIZE;
                }
                case TRAILER -> {
                    if (readLine(in)) {
                        trailer(takeLine());
                    }
                }
                case END -> throw new AssertionError();
            }
        }
    }

    /** Returns whether the body is complete and all of its signatures are verified. */
    public boolean finished() {
        return state == State.END;
    }

    /**
     * Signals the end of the input.
     *
     * @throws S3Exception IncompleteBody
     */
    public void endOfInput() {
        // Some clients omit the final line break.
        boolean tailMayEnd = trailing ? (signer == null || trailerVerified) : true;
        if (state == State.TRAILER && lineLength == 0 && tailMayEnd) {
            state = State.END;
        }
        if (state != State.END) {
            throw S3Error.INCOMPLETE_BODY.failure();
        }
    }

    /**
     * Returns the trailing headers by lower-case name. Complete once {@link #finished()} is true.
     */
    public Map<String, String> trailers() {
        return trailers;
    }

    private boolean readLine(ByteBuffer in) {
        while (in.hasRemaining()) {
            byte b = in.get();
            if (b == '\n') {
                return true;
            }
            if (lineLength == LINE_BYTES_MAX) {
                throw malformed("a line is longer than " + LINE_BYTES_MAX + " bytes");
            }
            line[lineLength++] = b;
        }
        return false;
    }

    private String takeLine() {
        int length = lineLength > 0 && line[lineLength - 1] == '\r' ? lineLength - 1 : lineLength;
        lineLength = 0;
        return new String(line, 0, length, StandardCharsets.UTF_8);
    }

    private void size(String text) {
        int semicolon = text.indexOf(';');
        String hex = semicolon < 0 ? text : text.substring(0, semicolon);
        long size = hexSize(hex);
        claimedSignature = "";
        if (semicolon >= 0 && text.startsWith(SIGNATURE, semicolon + 1)) {
            claimedSignature = text.substring(semicolon + 1 + SIGNATURE.length()).strip();
        }
        if (signer != null && claimedSignature.isEmpty()) {
            throw malformed("a chunk has no signature");
        }
        if (size > bodyBytesRemaining || (size == 0 && bodyBytesRemaining > 0)) {
            throw S3Error.INCOMPLETE_BODY.failure();
        }
        bodyBytesRemaining -= size;
        chunkBytesRemaining = size;
        if (size > 0) {
            state = State.DATA;
        } else {
            verifyChunk();
            state = State.TRAILER;
        }
    }

    private static long hexSize(String hex) {
        if (hex.isEmpty() || hex.length() > 15) {
            throw malformed("a chunk's size is not 1 to 15 hex digits");
        }
        long size = 0;
        for (int i = 0; i < hex.length(); i++) {
            int digit = Character.digit(hex.charAt(i), 16);
            if (digit < 0) {
                throw malformed("a chunk's size is not in hex");
            }
            size = size << 4 | digit;
        }
        return size;
    }

    private void data(ByteBuffer in, ByteBuffer out) {
        int count = (int) Math.min(chunkBytesRemaining, Math.min(in.remaining(), out.remaining()));
        ByteBuffer piece = in.slice(in.position(), count);
        in.position(in.position() + count);
        if (signer != null) {
            chunkHash.update(piece.duplicate());
        }
        out.put(piece);
        chunkBytesRemaining -= count;
        if (chunkBytesRemaining == 0) {
            verifyChunk();
            state = State.DATA_CR;
        }
    }

    private void verifyChunk() {
        if (signer != null
                && !Hashes.constantTimeEquals(
                        signer.chunk(Hashes.hex(chunkHash.digest())), claimedSignature)) {
            throw S3Error.SIGNATURE_DOES_NOT_MATCH
                    .failure()
                    .with("SignatureProvided", claimedSignature);
        }
    }

    private void trailer(String text) {
        if (text.isEmpty()) {
            // AWS's own example has a blank line before the signature
            boolean wait = trailing && signer != null && !trailerVerified && !trailers.isEmpty();
            if (trailing && signer != null && !trailerVerified && trailers.isEmpty()) {
                throw S3Error.MALFORMED_TRAILER.failure();
            }
            state = wait ? State.TRAILER : State.END;
            return;
        }
        int colon = text.indexOf(':');
        if (!trailing || colon <= 0 || trailerVerified || trailers.size() == TRAILERS_MAX) {
            throw S3Error.MALFORMED_TRAILER.failure();
        }
        String name = text.substring(0, colon).strip().toLowerCase(Locale.ROOT);
        String value = text.substring(colon + 1).strip();
        if (name.equals(TRAILER_SIGNATURE) && signer != null) {
            verifyTrailer(signer, value);
        } else if (trailers.put(name, value) != null) {
            throw S3Error.MALFORMED_TRAILER.failure();
        }
    }

    private void verifyTrailer(ChunkSigner chain, String signature) {
        StringBuilder canonical = new StringBuilder();
        trailers.forEach((name, value) -> canonical.append(name + ":" + value + "\n"));
        if (!Hashes.constantTimeEquals(chain.trailer(canonical.toString()), signature)) {
            throw S3Error.SIGNATURE_DOES_NOT_MATCH.failure().with("SignatureProvided", signature);
        }
        trailerVerified = true;
    }

    private static void expect(byte actual, char requested) {
        if (actual != requested) {
            throw malformed("a chunk does not end with a line break");
        }
    }

    private static S3Exception malformed(String reason) {
        return S3Error.INVALID_REQUEST.failure("The aws-chunked framing is malformed: " + reason);
    }
}
