package io.cyxcloud.machine.peer;

import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.RosterStore;
import io.cyxcloud.machine.peer.PeerCall.Gossip;
import io.cyxcloud.machine.peer.PeerCall.Vote;
import io.cyxcloud.machine.peer.PeerCall.VoteRequest;
import io.cyxcloud.machine.peer.PeerClient.Target;
import io.cyxcloud.machine.peer.core.Ledger;
import io.cyxcloud.machine.peer.core.Revision;
import io.cyxcloud.machine.peer.core.SharedState;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.util.function.UnaryOperator;

/** This machine's side of exchanges and votes. Blocking and thread-safe. */
final class LocalPeer {
    private final int number;
    private final PeerHost host;
    private volatile boolean closed;

    LocalPeer(RosterStore roster, SharedFiles files, PeerClient client) {
        this(roster.identity().number(), new PeerHost.Real(roster, files, client));
    }

    LocalPeer(int number, PeerHost host) {
        this.number = number;
        this.host = host;
    }

    PeerHost host() {
        return host;
    }

    int number() {
        return number;
    }

    Roster roster() {
        return host.roster();
    }

    Ledger ledger() {
        return host.ledger();
    }

    Gossip gossip() {
        return new Gossip(roster(), ledger().committed());
    }

    /** Stores another machine's knowledge, and returns the combined knowledge. */
    synchronized Gossip merge(Gossip other) throws IOException {
        requireOpen();
        host.updateRoster(own -> other.committed().state().addTo(own.merge(other.roster())));
        var _ = host.updateLedger(ledger -> ledger.learn(other.committed()));
        return gossip();
    }

    /** Votes, and returns once the vote is durable. */
    synchronized Vote vote(VoteRequest request) throws IOException {
        var _ = merge(request.gossip());
        SharedState proposal = request.proposal();
        Ledger voted =
                host.updateLedger(ledger ->
                        proposal == null
                                ? ledger.promise(request.ballot())
                                : ledger.accept(new Revision(request.ballot(), proposal)));
        return new Vote(
                new Gossip(roster(), voted.committed()), voted.promised(), voted.accepted());
    }

    /** Exchanges knowledge with another machine, and returns what that machine then knows. */
    Gossip exchange(Target target) throws IOException {
        Gossip theirs = call(target, PeerCall.EXCHANGE, gossip());
        var _ = merge(theirs);
        return theirs;
    }

    /** Calls another machine. Records this machine's removal if the response reports it. */
    <Q, R> R call(Target target, PeerCall<Q, R> call, Q request) throws IOException {
        requireOpen();
        try {
            return host.call(target, call, request);
        } catch (PeerClient.RemovedException e) {
            // Two survivors of --resume have removed each other; neither must stop the other.
            if (!call.equals(PeerCall.DISMISS)) {
                markRemoved();
            }
            throw e;
        } catch (OperatorException | IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    void markRemoved() throws IOException {
        updateSelf(self -> self.withState(MachineState.REMOVED));
    }

    synchronized void updateSelf(UnaryOperator<MachineEntry> change) throws IOException {
        requireOpen();
        host.updateRoster(roster -> roster.withMachine(number, change));
    }

    synchronized void restoreCopies(SharedFiles files) throws IOException {
        requireOpen();
        files.restoreRunDirectory();
        files.refreshDisks();
    }

    /** Waits for a write in progress and rejects later ones, because the disks will be unlocked. */
    synchronized void close() {
        closed = true;
    }

    private void requireOpen() throws IOException {
        if (closed) {
            throw new IOException("m" + number() + " is stopping");
        }
    }
}
