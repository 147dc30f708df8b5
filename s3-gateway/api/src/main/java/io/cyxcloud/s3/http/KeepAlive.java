package io.cyxcloud.s3.http;

import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.Reply;
import io.vertx.core.http.HttpServerResponse;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps clients and proxies from timing out during a long operation, as S3 does: it sends status
 * 200, the XML declaration, and then one space per interval. The result or the error follows as the
 * rest of the document. Sends on its own virtual thread; thread-safe.
 */
final class KeepAlive {
    /** Well below the 3 seconds after which pyarrow abandons a silent request. */
    private static final long INTERVAL_MS_MAX = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(KeepAlive.class);

    private final HttpServerResponse response;
    private final Map<String, String> headers;
    private final Runnable writeHeaders;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private boolean started;

    private KeepAlive(
            HttpServerResponse response, Map<String, String> headers, Runnable writeHeaders) {
        this.response = response;
        this.headers = Map.copyOf(headers);
        this.writeHeaders = writeHeaders;
    }

    /**
     * Begins the response after a delay, unless {@link #stop} is called first.
     *
     * @param headers the operation's headers that {@code writeHeaders} sets
     */
    static KeepAlive start(
            HttpServerResponse response,
            Map<String, String> headers,
            long afterMs,
            Runnable writeHeaders) {
        KeepAlive sender = new KeepAlive(response, headers, writeHeaders);
        Thread.ofVirtual().name("s3-keep-alive").start(() -> sender.run(afterMs));
        return sender;
    }

    /** Stops sending, and returns whether the response has begun. */
    synchronized boolean stop() {
        stopped.countDown();
        return started;
    }

    /** Returns whether the status and the headers that were sent are true of the reply. */
    boolean agreesWith(Reply.Document reply) {
        return reply.status() == 200 && reply.headers().entrySet().containsAll(headers.entrySet());
    }

    /** Returns the reply's headers that were not known in time. */
    Map<String, String> unsent(Reply.Document reply) {
        Map<String, String> rest = new TreeMap<>(reply.headers());
        rest.keySet().removeAll(headers.keySet());
        return rest;
    }

    private void run(long afterMs) {
        try {
            long waitMs = afterMs;
            while (!stopped.await(waitMs, TimeUnit.MILLISECONDS)) {
                send();
                waitMs = Math.min(afterMs, INTERVAL_MS_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IllegalStateException | RejectedExecutionException e) {
            LOG.debug("stopped sending keep-alive bytes: {}", e.getMessage());
        }
    }

    private synchronized void send() {
        if (stopped.getCount() == 0) {
            return;
        }
        boolean isFirst = !started;
        if (isFirst) {
            started = true;
            writeHeaders.run();
        }
        var _ = response.write(isFirst ? XmlWriter.DECLARATION : " ");
    }
}
