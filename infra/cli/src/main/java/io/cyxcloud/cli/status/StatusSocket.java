package io.cyxcloud.cli.status;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cyxcloud.server.process.SocketDeadlines;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;

/**
 * Lets {@code cyxcloud status} get its output from a running server, which has the Kafka and query
 * clients loaded already (D271). Only the permissions of the socket's directory restrict access.
 * The socket affects only speed: without a response, the command reads the cluster itself.
 *
 * <p>The server sends one byte when it is free, and the client one that selects JSON. The response
 * is the exit code and the output's length, 4 bytes each, and the output. One thread serves one
 * request at a time. Thread-safe.
 */
final class StatusSocket implements AutoCloseable {
    /** A server that is paused, or busy with another request, delays the command this long. */
    static final Duration GREETING_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(1);
    private static final int OUTPUT_BYTES_MAX = 16 << 20;

    /** The result of the command. */
    record Output(int exitStatus, String text) {}

    /** Reads and formats the current status. */
    interface Source {
        Output read(boolean json) throws IOException, InterruptedException;
    }

    private final Path path;
    private final ServerSocketChannel listener;
    private final Thread thread;

    private StatusSocket(Path path, ServerSocketChannel listener, Source source) {
        this.path = path;
        this.listener = listener;
        this.thread = Thread.ofPlatform().daemon().name("status-socket").start(() -> run(source));
    }

    /** Starts to serve, replacing a killed server's socket. Fails if the path is too long. */
    static StatusSocket serve(Path path, Source source) throws IOException {
        Files.deleteIfExists(path);
        ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            return new StatusSocket(path, listener.bind(UnixDomainSocketAddress.of(path)), source);
        } catch (IOException e) {
            listener.close();
            throw e;
        }
    }

    /** Returns the server's response, or empty if it gives none in time. */
    static Optional<Output> request(Path path, boolean json, Duration greetingTimeout) {
        try (SocketChannel server = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            CompletableFuture<Boolean> greeted =
                    SocketDeadlines.closeAfter(server, greetingTimeout);
            server.connect(UnixDomainSocketAddress.of(path));
            DataInputStream in = new DataInputStream(Channels.newInputStream(server));
            var _ = in.readByte();
            greeted.complete(true);
            CompletableFuture<Boolean> responded =
                    SocketDeadlines.closeAfter(server, RESPONSE_TIMEOUT);
            Channels.newOutputStream(server).write(json ? 1 : 0);
            int exitStatus = in.readInt();
            int size = in.readInt();
            if (size < 0 || size > OUTPUT_BYTES_MAX) {
                return Optional.empty();
            }
            byte[] text = new byte[size];
            in.readFully(text);
            responded.complete(true);
            return Optional.of(new Output(exitStatus, new String(text, UTF_8)));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private void run(Source source) {
        while (true) {
            SocketChannel accepted;
            try {
                accepted = listener.accept();
            } catch (IOException e) {
                SocketDeadlines.closeQuietly(listener); // later commands are refused at once
                return;
            }
            CompletableFuture<Boolean> finished =
                    SocketDeadlines.closeAfter(accepted, RESPONSE_TIMEOUT);
            try (accepted) {
                respond(accepted, source);
            } catch (IOException | RuntimeException e) {
                // Not a field: the client would spend most of its time on setting up the logging.
                LoggerFactory.getLogger(StatusSocket.class).debug("no status was sent", e);
            } catch (InterruptedException e) {
                return;
            } finally {
                finished.complete(true);
            }
        }
    }

    private static void respond(SocketChannel client, Source source)
            throws IOException, InterruptedException {
        DataOutputStream out =
                new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(client)));
        out.writeByte(0);
        out.flush();
        Output output =
                source.read(new DataInputStream(Channels.newInputStream(client)).readBoolean());
        byte[] text = output.text().getBytes(UTF_8);
        out.writeInt(output.exitStatus());
        out.writeInt(text.length);
        out.write(text);
        out.flush();
    }

    /** Stops serving, and abandons a request in flight. */
    @Override
    public void close() {
        SocketDeadlines.closeQuietly(listener);
        thread.interrupt();
        try {
            Files.deleteIfExists(path);
        } catch (IOException _) {
            // The next server replaces it.
        }
    }
}
