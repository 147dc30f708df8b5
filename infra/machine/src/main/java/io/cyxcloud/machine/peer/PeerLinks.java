package io.cyxcloud.machine.peer;

import io.cyxcloud.events.net.HttpUrl;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.peer.PeerCall.Gossip;
import io.cyxcloud.machine.peer.PeerClient.Target;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the other machines up to date: once at startup and after each change, with retries. A link
 * to a machine that is up to date does nothing. Each link has a virtual thread. Thread-safe.
 */
public final class PeerLinks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLinks.class);
    private static final long RETRY_MS_MIN = 250;
    private static final long RETRY_MS_MAX = 2_000;

    /** A removed machine is usually gone, so attempts to stop it back off and end after 3 days. */
    private static final long DISMISS_RETRY_MS_MAX = Duration.ofDays(2).toMillis();

    private final LocalPeer local;
    private final List<URI> seeds;
    private final Map<Integer, Link> links = new ConcurrentHashMap<>();
    private volatile boolean closed;
    private volatile boolean hasReached;

    /**
     * Creates no links yet.
     *
     * @param seeds {@code HOST[:PORT]} to try for a machine that is not at its last address
     * @throws OperatorException if one is malformed
     */
    PeerLinks(LocalPeer local, List<String> seeds) {
        this.local = local;
        this.seeds = seeds.stream().map(PeerLinks::parse).toList();
    }

    /** Reacts to a change, without blocking. A machine without disks has yet to start. */
    void wake() {
        for (MachineEntry machine : local.roster().machines()) {
            if (machine.number() != local.number() && !machine.disks().isEmpty()) {
                links.computeIfAbsent(machine.number(), this::start).wakeups.release();
            }
        }
    }

    /** Waits until each member has been tried once, or the timeout has expired. */
    void awaitFirstAttempts(Duration timeout) throws InterruptedException {
        long endNs = System.nanoTime() + timeout.toNanos();
        for (Link link : links.values()) {
            var _ = link.tried.await(endNs - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
    }

    /** Returns whether any exchange has succeeded. */
    boolean hasReached() {
        return hasReached;
    }

    @Override
    public void close() {
        closed = true;
        links.values().forEach(link -> link.wakeups.release());
    }

    /** Returns the places at which a machine may be: its last address, then the seeds. */
    Stream<Target> targets(MachineEntry machine) {
        return Stream.concat(Stream.of(Target.of(machine)), atSeeds(machine));
    }

    private Stream<Target> atSeeds(MachineEntry machine) {
        return seeds.stream()
                .flatMap(seed -> resolve(seed, machine.ports().peer()))
                .map(address -> new Target(address, found -> found == machine.number()));
    }

    /** Returns all addresses that a seed has now, which may be none. Blocks. */
    static Stream<InetSocketAddress> resolve(URI seed, int defaultPort) {
        int port = seed.getPort() < 0 ? defaultPort : seed.getPort();
        try {
            return Stream.of(InetAddress.getAllByName(seed.getHost()))
                    .map(address -> new InetSocketAddress(address, port));
        } catch (UnknownHostException e) {
            return Stream.empty();
        }
    }

    private Link start(int number) {
        Link link = new Link(number);
        Thread.ofVirtual().name("peer-m" + number).start(link::run);
        return link;
    }

    /** Parses a value of {@code --peer}. Throws {@link OperatorException} if it is invalid. */
    public static URI parse(String seed) {
        return HttpUrl.parse("https://" + seed)
                .filter(url -> seed.equals(url.getRawAuthority()) && url.getUserInfo() == null)
                .orElseThrow(() ->
                        new OperatorException(
                                "--peer " + seed + ": expected HOST, HOST:PORT or [IPV6]:PORT"));
    }

    private final class Link {
        private final int number;
        private final Semaphore wakeups = new Semaphore(0);
        private final CountDownLatch tried = new CountDownLatch(1);

        Link(int number) {
            this.number = number;
        }

        private void run() {
            try {
                follow();
                tried.countDown();
                dismiss();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private MachineEntry machine() {
            return local.roster().machine(number).orElseThrow();
        }

        private void follow() throws InterruptedException {
            List<Gossip> delivered = List.of();
            long retryMs = 0;
            while (!closed && machine().state() != MachineState.REMOVED) {
                var _ = wakeups.drainPermits();
                Gossip own = local.gossip();
                try {
                    if (!delivered.contains(own)) {
                        delivered = List.of(own, exchange(machine()));
                        hasReached = true;
                        if (retryMs > 0) {
                            LOG.info("machine m{} is reachable", number);
                        }
                    }
                    retryMs = 0;
                } catch (IOException | RuntimeException e) {
                    if (retryMs == 0 && !closed) {
                        LOG.info("cannot reach machine m{} yet: {}", number, e.toString());
                    }
                    retryMs = Math.clamp(2 * retryMs, RETRY_MS_MIN, RETRY_MS_MAX);
                }
                tried.countDown();
                // The drained permits may have included those of a removal or of close().
                if (!closed && machine().state() != MachineState.REMOVED) {
                    long waitMs = retryMs == 0 ? Long.MAX_VALUE : retryMs;
                    var _ = wakeups.tryAcquire(waitMs, TimeUnit.MILLISECONDS);
                }
            }
        }

        private Gossip exchange(MachineEntry machine) throws IOException {
            try {
                return local.exchange(Target.of(machine));
            } catch (IOException e) {
                for (Target target : atSeeds(machine).toList()) {
                    try {
                        return local.exchange(target);
                    } catch (IOException next) {
                        e.addSuppressed(next);
                    }
                }
                throw e;
            }
        }

        /**
         * A removed machine that is still running has no reason to call, and would not find out.
         */
        private void dismiss() throws InterruptedException {
            for (long ms = RETRY_MS_MIN; !closed && ms < DISMISS_RETRY_MS_MAX; ms *= 2) {
                try {
                    var _ = local.call(Target.of(machine()), PeerCall.DISMISS, true);
                    return;
                } catch (PeerClient.RemovedException e) {
                    LOG.error(
                            "the removed machine m{} runs as a separate cluster; stop it", number);
                    return;
                } catch (IOException e) {
                    var _ = wakeups.drainPermits();
                    if (!closed) {
                        var _ = wakeups.tryAcquire(ms, TimeUnit.MILLISECONDS);
                    }
                }
            }
        }
    }
}
