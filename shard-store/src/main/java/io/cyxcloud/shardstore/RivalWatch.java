package io.cyxcloud.shardstore;

import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.shardstore.disk.StorageFolderException;
import io.cyxcloud.shardstore.kafka.Heartbeats;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects another process that runs under the same node id, with either a copied data directory or its own. Before this node sends its first heartbeat, any live duplicate prevents startup. After that, the process that started later stops. Both processes read the same log and reach the same decision.
 */
final class RivalWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RivalWatch.class);

    private final NodeId node;
    private final Incarnation self;
    private final Rivals rivals;
    private final Heartbeats.Following following;
    private final CompletableFuture<Incarnation> alive = new CompletableFuture<>();
    private final CompletableFuture<Incarnation> elder = new CompletableFuture<>();

    /**
 * Starts following the node's heartbeats.
 * @param self this process, once for each endpoint that it may advertise
 */
    RivalWatch(NodeId node, List<Incarnation> self, NodeStart start, Heartbeats log) {
        this.node = node;
        this.self = self.getFirst();
        this.rivals = new Rivals(Set.copyOf(self), start.isElsewhere() ? 0 : start.previousMs());
        this.following = log.follow(node, this::see);
    }

    private void see(Heartbeat beat) {
        Optional<Incarnation> seen;
        synchronized (rivals) {
            seen = rivals.see(beat);
        }
        seen.ifPresent(rival -> {
            boolean first = alive.complete(rival);
            if (rival.isElderThan(self)) {
                elder.complete(rival);
            } else if (first) {
                LOG.error("{} The other process started later and must stop.", message(node, rival));
            }
        });
    }

    /**
 * Waits for the given time and returns if no other process sends heartbeats with this node id.
 * @throws StorageFolderException a rejection, if a duplicate is detected
 */
    void awaitSilence(Duration within) {
        try {
            Incarnation rival = alive.get(within.toMillis(), TimeUnit.MILLISECONDS);
            throw StorageFolderException.refusal(message(node, rival));
        } catch (TimeoutException e) {
            // No duplicate was detected.
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw StorageFolderException.refusal("interrupted");
        }
    }

    /**
 * Returns a future that completes with an error message, on the log reader's thread, when an older duplicate is detected.
 */
    CompletableFuture<String> refusal() {
        return elder.thenApply(rival -> message(node, rival));
    }

    private static String message(NodeId node, Incarnation rival) {
        return ("node %s is already running at %s: one process has a copied data directory or a wrong id. Stop one of them; a copied directory cannot be used alongside the original.")
                .formatted(node, rival.endpoint());
    }

    @Override
    public void close() {
        following.close();
    }
}
