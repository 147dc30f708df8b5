package io.cyxcloud.e2e.support;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A raw TCP connection to a gateway that sends arbitrary bytes. Not thread-safe. */
public final class RawConnection implements AutoCloseable {
    /** An HTTP response. A truncated response contains the bytes that arrived. */
    public record RawResponse(int status, String headers, String body) {
        public boolean closes() {
            return headers.toLowerCase(java.util.Locale.ROOT).contains("connection: close");
        }
    }

    private static final int HEADER_BYTES_MAX = 256 << 10;

    /** A server may echo an HTTP version that it does not recognize. */
    private static final Pattern STATUS = Pattern.compile("\\S+ (\\d{3}) .*");

    private static final Pattern LENGTH =
            Pattern.compile("\r\ncontent-length: (\\d+)\r\n", Pattern.CASE_INSENSITIVE);

    private final Socket socket;
    private final InputStream in;

    public RawConnection(URI endpoint) throws IOException {
        socket = new Socket(endpoint.getHost(), endpoint.getPort());
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream());
    }

    public void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    public void send(String text) throws IOException {
        send(text.getBytes(ISO_8859_1));
    }

    /** Half-closes the connection. */
    public void shutdownOutput() throws IOException {
        socket.shutdownOutput();
    }

    /**
     * Reads the next final (non-1xx) response.
     *
     * @return null if the connection closes first
     * @throws SocketTimeoutException if nothing arrives within the timeout
     */
    public @Nullable RawResponse readResponse(boolean bodiless, int timeoutMs) throws IOException {
        socket.setSoTimeout(timeoutMs);
        while (true) {
            String headers = readHeaders();
            if (headers.isEmpty()) {
                return null;
            }
            Matcher status =
                    STATUS.matcher(headers.substring(0, Math.max(0, headers.indexOf('\r'))));
            if (!status.matches()) {
                throw new IOException("not an HTTP response: " + headers);
            }
            int code = Integer.parseInt(status.group(1));
            if (code >= 200) {
                Matcher length = LENGTH.matcher(headers);
                boolean none = bodiless || code == 204 || code == 304 || !length.find();
                int size = none ? 0 : Integer.parseInt(length.group(1));
                return new RawResponse(code, headers, new String(in.readNBytes(size), ISO_8859_1));
            }
        }
    }

    private String readHeaders() throws IOException {
        ByteArrayOutputStream headers = new ByteArrayOutputStream();
        int ends = 0;
        while (ends < 4) {
            int b = in.read();
            if (b < 0) {
                return "";
            }
            headers.write(b);
            ends = b == "\r\n\r\n".charAt(ends) ? ends + 1 : b == '\r' ? 1 : 0;
            if (headers.size() > HEADER_BYTES_MAX) {
                throw new IOException("response headers are too long");
            }
        }
        return headers.toString(ISO_8859_1);
    }

    /**
     * Reads until the server closes or resets the connection.
     *
     * @throws SocketTimeoutException if it does neither within the timeout
     */
    public void awaitClose(int timeoutMs) throws IOException {
        socket.setSoTimeout(timeoutMs);
        try {
            var _ = in.transferTo(java.io.OutputStream.nullOutputStream());
        } catch (SocketTimeoutException e) {
            throw e;
        } catch (IOException e) {
            // The server reset the connection.
        }
    }

    /** Closes the connection with a TCP reset. */
    public void reset() throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
