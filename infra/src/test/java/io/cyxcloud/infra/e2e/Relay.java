package io.cyxcloud.infra.e2e;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A TCP proxy that can simulate a network partition. While partitioned, it accepts and keeps connections but forwards no bytes; the buffered bytes are delivered when it heals. Thread-safe.
 */
final class Relay implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;

    private final ServerSocket listening;
    private final InetSocketAddress to;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private boolean cut;

    Relay(InetSocketAddress from, InetSocketAddress to) throws IOException {
        this.to = to;
        this.listening = new ServerSocket();
        listening.setReuseAddress(true);
        listening.bind(from);
        var _ = Thread.startVirtualThread(this::accept);
    }

    synchronized void cut() {
        cut = true;
    }

    synchronized void mend() {
        cut = false;
        notifyAll();
    }

    private void accept() {
        while (!listening.isClosed()) {
            try {
                Socket client = listening.accept();
                var _ = Thread.startVirtualThread(() -> join(client));
            } catch (IOException e) {
                return; // The listening socket was closed.
            }
        }
    }

    private void join(Socket client) {
        open.add(client);
        try (client;
                Socket server = new Socket()) {
            awaitWhole();
            server.connect(to);
            open.add(server);
            Thread answers = Thread.startVirtualThread(() -> pass(server, client));
            pass(client, server);
            answers.join();
            open.remove(server);
        } catch (IOException e) {
            // The target is not listening, so the client sees its connection closed.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            open.remove(client);
        }
    }

    /**
 * Forwards bytes until one side closes, then closes both.
 */
    private void pass(Socket from, Socket to) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                awaitWhole();
                out.write(buffer, 0, count);
            }
        } catch (IOException e) {
            // One side was closed, which closes the other.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void awaitWhole() throws InterruptedException {
        while (cut) {
            wait();
        }
    }

    @Override
    public void close() throws IOException {
        listening.close();
        for (Socket socket : open) {
            socket.close();
        }
        mend();
    }
}
