package io.cyxcloud.e2e.nodes;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A TCP proxy that can simulate a network partition. While partitioned, it accepts and keeps
 * connections but forwards no bytes; the buffered bytes are delivered when it heals. Thread-safe.
 */
final class PartitionableTcpProxy implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;

    private final ServerSocket listening;
    private final InetSocketAddress to;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private boolean partitioned;

    PartitionableTcpProxy(InetSocketAddress from, InetSocketAddress to) throws IOException {
        this.to = to;
        this.listening = new ServerSocket();
        listening.setReuseAddress(true);
        listening.bind(from);
        var _ = Thread.startVirtualThread(this::accept);
    }

    synchronized void partition() {
        partitioned = true;
    }

    synchronized void heal() {
        partitioned = false;
        notifyAll();
    }

    private void accept() {
        while (!listening.isClosed()) {
            try {
                Socket client = listening.accept();
                var _ = Thread.startVirtualThread(() -> proxy(client));
            } catch (IOException e) {
                return; // The listening socket was closed.
            }
        }
    }

    private void proxy(Socket client) {
        open.add(client);
        try (client;
                Socket server = new Socket()) {
            awaitHealed();
            server.connect(to);
            open.add(server);
            Thread responses = Thread.startVirtualThread(() -> forward(server, client));
            forward(client, server);
            responses.join();
            open.remove(server);
        } catch (IOException e) {
            // The target is not listening, so the client sees its connection closed.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            open.remove(client);
        }
    }

    /** Forwards bytes until one side closes, then closes both. */
    private void forward(Socket from, Socket to) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                awaitHealed();
                out.write(buffer, 0, count);
            }
        } catch (IOException e) {
            // One side was closed, which closes the other.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void awaitHealed() throws InterruptedException {
        while (partitioned) {
            wait();
        }
    }

    @Override
    public void close() throws IOException {
        listening.close();
        for (Socket socket : open) {
            socket.close();
        }
        heal();
    }
}
