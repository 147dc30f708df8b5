package io.cyxcloud.s3.post;

import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A streaming reader of multipart/form-data (RFC 7578). It never buffers a whole part. Not
 * thread-safe.
 */
final class FormData {
    /** The Content-Disposition parameters of a part. */
    record Part(String name, @Nullable String filename) {}

    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int PART_HEAD_BYTES_MAX = 8 * 1024;

    /** RFC 2046's limit. */
    private static final int BOUNDARY_CHARS_MAX = 70;

    private static final Pattern BOUNDARY =
            Pattern.compile(
                    "multipart/form-data\\s*;(?:.*;)?\\s*boundary=(?:\"([^\"]+)\"|([^\";,\\s]+)).*",
                    // Without DOTALL, a line separator causes quadratic backtracking.
                    Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
    private static final Pattern PARAMETER = Pattern.compile(";\\s*(name|filename)=(\"?)");

    private final BodySource wire;
    private final byte[] delimiter;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int start;
    private int end;

    /**
     * Bytes before this index belong to the current part. It is the part's end if {@link
     * #delimited}.
     */
    private int partEnd;

    private boolean delimited;
    private boolean wireEnded;

    private FormData(BodySource wire, String boundary) {
        this.wire = wire;
        this.delimiter = ("\r\n--" + boundary).getBytes(StandardCharsets.ISO_8859_1);
        // The first delimiter is not preceded by a line break, so supply one.
        buffer[0] = '\r';
        buffer[1] = '\n';
        end = 2;
    }

    /** Returns whether the Content-Type is multipart/form-data. */
    static boolean isForm(@Nullable String contentType) {
        return contentType != null
                && contentType.toLowerCase(Locale.ROOT).startsWith("multipart/form-data");
    }

    /**
     * Returns a reader positioned before the first part.
     *
     * @throws S3Exception MalformedPOSTRequest
     */
    static FormData of(BodySource wire, String contentType) {
        Matcher matcher = BOUNDARY.matcher(contentType);
        if (!matcher.matches()) {
            throw malformed();
        }
        String boundary = matcher.group(1) == null ? matcher.group(2) : matcher.group(1);
        if (boundary.length() > BOUNDARY_CHARS_MAX) {
            throw malformed();
        }
        return new FormData(wire, boundary);
    }

    /**
     * Skips the rest of the current part and advances to the next.
     *
     * @return null at the end of the form
     * @throws S3Exception MalformedPOSTRequest, IncompleteBody
     */
    @Nullable Part next() throws IOException {
        while (!delimited) {
            start = partEnd;
            scanForDelimiter();
        }
        start = partEnd + delimiter.length;
        delimited = false;
        fill(2);
        if (buffer[start] == '-' && buffer[start + 1] == '-') {
            start += 2;
            partEnd = start;
            return null;
        }
        if (!line().isBlank()) {
            throw malformed();
        }
        Part part = readPartHeaders();
        partEnd = start;
        return part;
    }

    /**
     * Reads bytes of the current part into {@code into}, which must have space remaining.
     *
     * @return the number of bytes read, or -1 at the end of the part
     * @throws S3Exception IncompleteBody
     */
    int read(ByteBuffer into) throws IOException {
        while (partEnd == start && !delimited) {
            scanForDelimiter();
        }
        int count = Math.min(partEnd - start, into.remaining());
        if (count == 0) {
            return -1;
        }
        into.put(buffer, start, count);
        start += count;
        return count;
    }

    /**
     * Reads the rest of the part as UTF-8.
     *
     * @return null if it is longer than {@code bytesMax}
     */
    @Nullable String text(int bytesMax) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteBuffer piece = ByteBuffer.allocate(1024);
        while (read(piece.clear()) >= 0) {
            out.write(piece.array(), 0, piece.position());
            if (out.size() > bytesMax) {
                return null;
            }
        }
        return out.toString(StandardCharsets.UTF_8);
    }

    /** Reads more input and determines how much of it belongs to the current part. */
    private void scanForDelimiter() throws IOException {
        fill(delimiter.length);
        int last = end - delimiter.length;
        for (int i = partEnd; i <= last; i++) {
            if (buffer[i] == '\r' && isDelimiterAt(i)) {
                partEnd = i;
                delimited = true;
                return;
            }
        }
        partEnd = last + 1;
    }

    private boolean isDelimiterAt(int at) {
        for (int i = 1; i < delimiter.length; i++) {
            if (buffer[at + i] != delimiter[i]) {
                return false;
            }
        }
        return true;
    }

    private Part readPartHeaders() throws IOException {
        String disposition = "";
        int bytes = 0;
        while (true) {
            String line = line();
            if (line.isEmpty()) {
                break;
            }
            bytes += line.length();
            if (bytes > PART_HEAD_BYTES_MAX) {
                throw malformed();
            }
            if (line.toLowerCase(Locale.ROOT).startsWith("content-disposition:")) {
                disposition = line;
            }
        }
        String name = null;
        String filename = null;
        Matcher parameters = PARAMETER.matcher(disposition);
        int from = 0;
        while (parameters.find(from)) {
            boolean quoted = !parameters.group(2).isEmpty();
            StringBuilder value = new StringBuilder();
            from = value(disposition, parameters.end(), quoted, value);
            if (parameters.group(1).equals("name")) {
                name = unescaped(value);
            } else {
                filename = unescaped(value);
            }
        }
        if (name == null || name.isEmpty()) {
            throw malformed();
        }
        return new Part(name, filename);
    }

    /** Reads a parameter's value and returns the index after it. */
    private static int value(String line, int start, boolean quoted, StringBuilder into) {
        for (int i = start; i < line.length(); i++) {
            char c = line.charAt(i);
            if (quoted ? c == '"' : c == ';') {
                return quoted ? i + 1 : i;
            }
            boolean escapes = quoted && c == '\\' && i + 1 < line.length();
            if (escapes && (line.charAt(i + 1) == '"' || line.charAt(i + 1) == '\\')) {
                i++;
            }
            into.append(line.charAt(i));
        }
        if (quoted) {
            throw malformed();
        }
        return line.length();
    }

    /** Reverses the escaping that browsers apply to names. */
    private static String unescaped(StringBuilder value) {
        return value.toString()
                .strip()
                .replace("%22", "\"")
                .replace("%0D", "\r")
                .replace("%0A", "\n");
    }

    /** Reads a line and returns it without the CRLF. */
    private String line() throws IOException {
        for (int i = 0; i <= PART_HEAD_BYTES_MAX; i++) {
            fill(i + 2);
            if (buffer[start + i] == '\r' && buffer[start + i + 1] == '\n') {
                String line = new String(buffer, start, i, StandardCharsets.UTF_8);
                start += i + 2;
                return line;
            }
        }
        throw malformed();
    }

    /** Blocks until at least {@code count} bytes are buffered. */
    private void fill(int count) throws IOException {
        while (end - start < count) {
            if (wireEnded) {
                throw S3Error.INCOMPLETE_BODY.failure();
            }
            if (end == buffer.length) {
                System.arraycopy(buffer, start, buffer, 0, end - start);
                partEnd -= start;
                end -= start;
                start = 0;
            }
            int read = wire.read(ByteBuffer.wrap(buffer, end, buffer.length - end));
            if (read < 0) {
                wireEnded = true;
            } else {
                end += read;
            }
        }
    }

    private static S3Exception malformed() {
        return S3Error.MALFORMED_POST_REQUEST.failure();
    }
}
