package io.cyxcloud.machine.peer;

import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.SyncTimes;
import io.cyxcloud.machine.disk.RosterStore;
import io.cyxcloud.machine.peer.PeerCall.PortQuery;
import io.cyxcloud.machine.peer.PeerCall.Probe;
import io.cyxcloud.machine.peer.PeerClient.Target;
import io.cyxcloud.machine.peer.core.Connectivity;
import io.cyxcloud.machine.peer.core.LinkReport.Vote;
import io.cyxcloud.machine.peer.core.LinkReport.WriteShare;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.SocketDeadlines;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds {@link Connectivity}. It probes each machine over a lasting TLS connection. It also sends
 * numbered datagrams to the same port, because over TCP, packet loss looks like a busy peer. A
 * {@link PortProbe} tests the other ports.
 *
 * <p>Thread-safe. Nothing here waits for a data disk. The threads are platform threads, because
 * requests or a hung disk can occupy all carriers of virtual threads.
 */
public final class PeerProbes {
    private static final Logger LOG = LoggerFactory.getLogger(PeerProbes.class);

    /** A new connection finds a repaired link sooner than TCP's growing retransmission timeout. */
    private static final int RESPONSE_MS_MAX = 5_000;

    private static final int DATAGRAMS_PER_TICK_MAX = 4_096;

    private final RosterStore roster;
    private final PeerClient client;
    private final DatagramChannel datagrams = DatagramChannel.open();
    private final ProbeDatagrams signer;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean lacksQuorum;
    private volatile Supplier<Vote> vote = () -> Vote.NONE;
    private volatile Supplier<WriteShare> share = () -> WriteShare.UNKNOWN;
    private volatile Supplier<SyncTimes> syncs = () -> SyncTimes.UNKNOWN;
    private volatile Consumer<Integer> onExcluded = _ -> {};

    // Guarded by this.
    private final Connectivity connectivity;

    PeerProbes(RosterStore roster, PeerClient client) throws IOException {
        this.roster = roster;
        this.client = client;
        this.signer = new ProbeDatagrams(roster.identity().number());
        this.connectivity = new Connectivity(roster.identity().number());
    }

    /** Sets the source of this machine's part in the log's quorum. It must not block. */
    public void setVote(Supplier<Vote> source) {
        vote = source;
    }

    /** Sets the source of this machine's part in a write quorum. It must not block. */
    public void setWriteShare(Supplier<WriteShare> source) {
        share = source;
    }

    /** Sets the source of the sync times of this machine's log replica. It must not block. */
    public void setSyncTimes(Supplier<SyncTimes> source) {
        syncs = source;
    }

    /** Calls a listener, on a new thread, after each change of {@link #isExcluded}. */
    public void listen(Runnable listener) {
        listeners.add(listener);
    }

    /** Sets the callback that each tick gives each excluded machine's number. It must not block. */
    public void whileExcluded(Consumer<Integer> action) {
        onExcluded = action;
    }

    /** Returns whether this machine must leave its work to the others. */
    public synchronized boolean isExcluded() {
        return connectivity.isExcluded();
    }

    /** Returns why the network or a slow disk keeps this machine from serving, if it does. */
    public synchronized Optional<String> ownProblem() {
        return connectivity.isExcluded() || connectivity.isCutOff()
                ? Optional.of(String.join("; ", problems()))
                : Optional.empty();
    }

    /**
     * Returns whether half or more of the machines with a log replica are silent. Takes no lock.
     */
    public boolean lacksQuorum() {
        return lacksQuorum;
    }

    synchronized List<String> problems() {
        return connectivity.problems();
    }

    private synchronized List<Integer> excluded() {
        return connectivity.excluded();
    }

    void start(InetSocketAddress address) {
        try {
            datagrams.configureBlocking(false);
            datagrams.bind(address);
        } catch (IOException e) {
            LOG.warn("cannot measure packet loss on UDP {}: {}", address, e.toString());
        }
        Thread.ofPlatform().daemon().name("peer-ticks").start(this::run);
    }

    synchronized Probe respond(Probe request) {
        signer.trust(request.machine(), request.secret());
        connectivity.onRequest(request.machine(), request.reports());
        return ownProbe();
    }

    boolean listens(PortQuery query) {
        var address = new InetSocketAddress(roster.self().address(), query.port());
        return PortProbe.accepts(address)
                || (query.opens() && isExcluded() && PortProbe.openBriefly(address));
    }

    void close() {
        closed.countDown();
        SocketDeadlines.closeQuietly(datagrams);
    }

    private synchronized Probe ownProbe() {
        return new Probe(roster.identity().number(), signer.secret(), connectivity.reports());
    }

    private void run() {
        Set<Integer> probed = new HashSet<>();
        List<String> logged = List.of();
        long sequence = 0;
        do {
            Map<Integer, MachineEntry> peers = peers();
            for (int peer : peers.keySet()) {
                if (probed.add(peer)) {
                    Thread.ofPlatform()
                            .daemon()
                            .name("peer-probe-m" + peer)
                            .start(() -> probe(peer));
                    Thread.ofPlatform()
                            .daemon()
                            .name("peer-ports-m" + peer)
                            .start(() -> probePorts(peer));
                }
            }
            for (MachineEntry peer : peers.values()) {
                sendBurst(peer, sequence);
            }
            sequence += Connectivity.BURST_SIZE;
            WriteShare ownShare = peers.isEmpty() ? WriteShare.UNKNOWN : share.get();
            List<Integer> logHosts =
                    roster.current().members().stream()
                            .filter(one ->
                                    one.memberDisks().stream()
                                            .anyMatch(disk ->
                                                    disk.logSlot() != DiskEntry.NO_LOG_SLOT))
                            .map(MachineEntry::number)
                            .toList();
            if (tick(peers.keySet(), logHosts, vote.get(), ownShare, syncs.get())) {
                listeners.forEach(Thread.ofPlatform().daemon().name("peer-exclusion")::start);
            }
            excluded().forEach(onExcluded);
            List<String> problems = problems();
            if (!problems.equals(logged)) {
                LOG.info("{}", problems.isEmpty() ? "all links work" : String.join("; ", problems));
                logged = problems;
            }
        } while (pause());
    }

    /** Returns whether this machine has stepped aside or returned. */
    private synchronized boolean tick(
            Set<Integer> peers,
            List<Integer> logHosts,
            Vote ownVote,
            WriteShare ownShare,
            SyncTimes ownSyncs) {
        ByteBuffer datagram = ByteBuffer.allocate(ProbeDatagrams.SIZE_BYTES);
        try {
            for (int i = 0;
                    i < DATAGRAMS_PER_TICK_MAX && datagrams.receive(datagram.clear()) != null;
                    i++) {
                if (!datagram.hasRemaining()) {
                    signer.decode(datagram.array(), connectivity::onDatagram);
                }
            }
        } catch (IOException e) {
            LOG.debug("cannot receive datagrams", e);
        }
        boolean wasExcluded = connectivity.isExcluded();
        connectivity.tick(peers, ownVote, ownShare, ownSyncs);
        lacksQuorum =
                !logHosts.isEmpty()
                        && 2 * logHosts.stream().filter(connectivity::isSilent).count()
                                >= logHosts.size();
        return connectivity.isExcluded() != wasExcluded;
    }

    private void sendBurst(MachineEntry peer, long firstSequence) {
        InetSocketAddress address = Target.of(peer).address();
        for (int i = 0; i < Connectivity.BURST_SIZE; i++) {
            try {
                Optional<byte[]> datagram = signer.encode(peer.number(), firstSequence + i);
                if (datagram.isPresent()) {
                    var _ = datagrams.send(ByteBuffer.wrap(datagram.get()), address);
                }
            } catch (IOException | UnsupportedAddressTypeException _) {
                // The receiver counts it as lost.
            }
        }
    }

    private void probe(int peer) {
        for (MachineEntry target = peers().get(peer);
                target != null;
                target = pause() ? peers().get(peer) : null) {
            try (Socket socket = new Socket(Proxy.NO_PROXY)) {
                socket.setSoTimeout(RESPONSE_MS_MAX);
                SSLSocket tls = client.connect(socket, Target.of(target));
                do {
                    Probe response = client.exchange(tls, PeerCall.PROBE, ownProbe());
                    synchronized (this) {
                        connectivity.onResponse(peer, response.reports());
                    }
                } while (pause() && peers().containsKey(peer));
            } catch (IOException | OperatorException e) {
                LOG.debug("cannot probe m{}: {}", peer, e.toString());
            }
        }
    }

    private void probePorts(int peer) {
        PortProbe ports = new PortProbe(this::ask);
        for (MachineEntry target = peers().get(peer);
                target != null;
                target = pause() ? peers().get(peer) : null) {
            OptionalInt blocked = ports.findBlocked(target);
            synchronized (this) {
                connectivity.onPortsTested(peer, blocked);
            }
        }
    }

    private boolean ask(MachineEntry peer, PortQuery query) {
        try {
            return client.call(
                    Target.of(peer), PeerCall.LISTENS, query, Duration.ofMillis(RESPONSE_MS_MAX));
        } catch (IOException | OperatorException e) {
            return false;
        }
    }

    /** Returns the other members. One without disks has yet to start. */
    private Map<Integer, MachineEntry> peers() {
        return roster.current().members().stream()
                .filter(one -> one.number() != roster.identity().number() && !one.disks().isEmpty())
                .collect(Collectors.toMap(MachineEntry::number, one -> one));
    }

    /** Waits for one tick, and returns whether to go on. */
    private boolean pause() {
        try {
            return !closed.await(Connectivity.TICK_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
