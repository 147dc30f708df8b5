package io.cyxcloud.kafka.broker;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.server.ServerSocketFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listening sockets of one replica, which can be closed while it hangs. Thread-safe. */
final class ReplicaSockets implements ServerSocketFactory, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaSockets.class);

    /** A predecessor's closed socket keeps its port until its acceptor's next select, in 0.5 s. */
    private static final int BIND_ATTEMPTS_MAX = 30;

    private static final long BIND_RETRY_MS = 100;

    private final List<ServerSocketChannel> opened = new ArrayList<>();
    private boolean closed;

    @Override
    public synchronized ServerSocketChannel openServerSocket(
            String listener, InetSocketAddress address, int backlog, int receiveBufferBytes)
            throws IOException {
        for (int attempt = 1; !closed; attempt++) {
            try {
                opened.add(
                        INSTANCE.openServerSocket(listener, address, backlog, receiveBufferBytes));
                return opened.getLast();
            } catch (KafkaException e) {
                if (attempt == BIND_ATTEMPTS_MAX || !(e.getCause() instanceof BindException)) {
                    throw e;
                }
            }
            try {
                wait(BIND_RETRY_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting for " + address);
            }
        }
        throw new IOException("the log replica is stopping");
    }

    @Override
    public synchronized void close() {
        closed = true;
        for (ServerSocketChannel socket : opened) {
            try {
                socket.close();
            } catch (IOException e) {
                LOG.warn("failed to close a port of a log replica: {}", e.toString());
            }
        }
    }
}
