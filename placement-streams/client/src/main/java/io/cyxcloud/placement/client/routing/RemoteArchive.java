package io.cyxcloud.placement.client.routing;

import io.cyxcloud.events.log.LogArchive;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.client.routing.InstanceClient.Reply;
import io.cyxcloud.placement.protocol.QueryProtocol;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the archive through any placement instance, so that a reader needs neither the key file nor
 * access to the disks. Costs nothing until it is first used. Blocking and thread-safe.
 */
public final class RemoteArchive implements LogArchive, AutoCloseable {
    /** An instance reads a few MiB from the disks, and may first wait for a metadata query. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);

    /** Covers a rebalance of the instances. */
    private static final Duration RETRIES_MAX = Duration.ofSeconds(15);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(250);

    private final List<QueryEndpoint> instances;
    private final Supplier<TlsFiles> tls;

    /** The index of the instance that responded last. */
    private volatile int preferred;

    // Guarded by this.
    private @Nullable InstanceClient client;
    private boolean closed;

    /**
     * Creates a client that connects on demand.
     *
     * @param tls a certificate whose role may read the topics that are queried
     */
    public RemoteArchive(List<QueryEndpoint> instances, Supplier<TlsFiles> tls) {
        this.instances = List.copyOf(instances);
        this.tls = tls;
    }

    @Override
    public Optional<Segment> find(Query query) throws IOException {
        String target =
                String.format(
                        Locale.ROOT,
                        "%s?topic=%s&partition=%d&from=%d&to=%d&sinceMs=%d&baselineEnd=%d",
                        QueryProtocol.ARCHIVE_PATH,
                        query.topic().baseName(),
                        query.partition(),
                        query.from(),
                        query.to(),
                        query.sinceMs(),
                        query.baselineEnd());
        return get(target)
                .map(reply ->
                        new Segment(
                                number(reply, QueryProtocol.FROM_HEADER),
                                number(reply, QueryProtocol.TO_HEADER),
                                Bytes.copyOf(reply.body().getBytes())));
    }

    @Override
    public Optional<Baseline> baseline(Topic<?> topic, int partition) throws IOException {
        return get(QueryProtocol.BASELINE_PATH
                        + "?topic="
                        + topic.baseName()
                        + "&partition="
                        + partition)
                .map(reply ->
                        new Baseline(
                                number(reply, QueryProtocol.TO_HEADER),
                                number(reply, QueryProtocol.LATEST_HEADER)));
    }

    private static long number(Reply reply, String header) {
        return Long.parseLong(reply.headers().get(header));
    }

    private Optional<Reply> get(String target) throws IOException {
        try {
            Reply reply = request(target);
            return switch (reply.status()) {
                case 200 -> Optional.of(reply);
                case 204 -> Optional.empty();
                default -> throw new IOException("status " + reply.status() + ": " + reply.body());
            };
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    /** Tries the instances in turn, each at least once, until one is available. */
    private Reply request(String target) throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + RETRIES_MAX.toNanos();
        while (true) {
            String failure = "metadata.query names no instance";
            int first = preferred;
            for (int i = 0; i < instances.size(); i++) {
                int index = (first + i) % instances.size();
                QueryEndpoint instance = instances.get(index);
                try {
                    Reply reply = client().get(instance, target, REQUEST_TIMEOUT.toMillis()).get();
                    if (reply.status() != 503) {
                        preferred = index;
                        return reply;
                    }
                    failure = instance + ": " + reply.body();
                } catch (ExecutionException e) {
                    failure = instance + ": " + e.getCause();
                }
            }
            if (System.nanoTime() - deadlineNs > 0) {
                throw new IOException(failure);
            }
            Thread.sleep(RETRY_INTERVAL);
        }
    }

    private synchronized InstanceClient client() throws IOException {
        if (closed) {
            throw new IOException("the archive client is closed");
        }
        if (client == null) {
            client = new InstanceClient(tls.get());
        }
        return client;
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (client != null) {
            client.close();
        }
    }
}
