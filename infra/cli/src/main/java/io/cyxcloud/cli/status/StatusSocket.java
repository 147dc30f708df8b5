package io.cyxcloud.cli.status;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cyxcloud.runtime.process.SocketDeadlines;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.slf4j.LoggerFactory;

/**
 * Lets {@code cyxcloud status} get its output from a running server, which has the Kafka and query
 * clients loaded already. Only the permissions of the socket's directory restrict access.
 *
 * <p>The client sends one byte that selects JSON, and 4 bytes with the milliseconds that the server
 * may wait. The response is the exit code and the output's length, 4 bytes each, and the output.
 * Each request has its own thread. Thread-safe.
 */
final class StatusSocket implements AutoCloseable {
    private static final int REQUESTS_MAX = 32;
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(1);
    private static final int OUTPUT_BYTES_MAX = 16 << 20;

    /** The result of the command. */
    record Output(int exitStatus, String text) {}

    /** Reads and formats the current status. */
    interface Source {
        Output read(boolean json, Duration wait) throws IOException, InterruptedException;
    }

    private final Path path;
    private final Source source;
    private Runnable stopListening = () -> {};
    private boolean isClosed;

    private StatusSocket(Path path, Source source) {
        this.path = path;
        this.source = source;
    }

    /** Starts to serve, replacing a killed server's socket. Fails if the path is too long. */
    static StatusSocket serve(Path path, Source source) throws IOException {
        Files.deleteIfExists(path);
        StatusSocket socket = new StatusSocket(path, source);
        socket.listenIfMissing();
        return socket;
    }

    /** Creates the socket's file again if it has been deleted. */
    synchronized void listenIfMissing() throws IOException {
        if (isClosed || Files.exists(path)) {
            return;
        }
        stopListening.run();
        ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            listener.bind(UnixDomainSocketAddress.of(path));
        } catch (IOException e) {
            listener.close();
            throw e;
        }
        Thread thread =
                Thread.ofPlatform().daemon().name("status-socket").start(() -> run(listener));
        stopListening =
                () -> {
                    SocketDeadlines.closeQuietly(listener);
                    thread.interrupt();
                };
    }

    /** Returns the server's response, or empty if it gives none in time. */
    static Optional<Output> request(Path path, boolean json, Duration wait, Duration timeout) {
        try (SocketChannel server = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            CompletableFuture<Boolean> responded = SocketDeadlines.closeAfter(server, timeout);
            server.connect(UnixDomainSocketAddress.of(path));
            DataInputStream in = new DataInputStream(Channels.newInputStream(server));
            Channels.newOutputStream(server)
                    .write(
                            ByteBuffer.allocate(5)
                                    .put((byte) (json ? 1 : 0))
                                    .putInt((int) wait.toMillis())
                                    .array());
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

    private void run(ServerSocketChannel listener) {
        Semaphore requests = new Semaphore(REQUESTS_MAX);
        try {
            while (true) {
                requests.acquire();
                SocketChannel accepted = listener.accept();
                Thread.ofPlatform()
                        .daemon()
                        .name("status-request")
                        .start(() -> handle(accepted, requests));
            }
        } catch (IOException | InterruptedException e) {
            SocketDeadlines.closeQuietly(listener); // later commands are refused at once
        }
    }

    private void handle(SocketChannel client, Semaphore requests) {
        CompletableFuture<Boolean> finished = SocketDeadlines.closeAfter(client, RESPONSE_TIMEOUT);
        try (client) {
            respond(client, source);
        } catch (IOException | InterruptedException | RuntimeException e) {
            // Not a field: the client would spend most of its time on setting up the logging.
            LoggerFactory.getLogger(StatusSocket.class).debug("no status was sent", e);
        } finally {
            finished.complete(true);
            requests.release();
        }
    }

    private static void respond(SocketChannel client, Source source)
            throws IOException, InterruptedException {
        DataOutputStream out =
                new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(client)));
        DataInputStream in = new DataInputStream(Channels.newInputStream(client));
        Output output = source.read(in.readBoolean(), Duration.ofMillis(in.readInt()));
        byte[] text = output.text().getBytes(UTF_8);
        out.writeInt(output.exitStatus());
        out.writeInt(text.length);
        out.write(text);
        out.flush();
    }

    /** Stops accepting requests. */
    @Override
    public synchronized void close() {
        isClosed = true;
        stopListening.run();
        try {
            Files.deleteIfExists(path);
        } catch (IOException _) {
            // The next server replaces it.
        }
    }
}
