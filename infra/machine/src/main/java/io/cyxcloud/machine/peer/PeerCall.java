package io.cyxcloud.machine.peer;

import io.cyxcloud.events.value.RulesRange;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.peer.core.Ballot;
import io.cyxcloud.machine.peer.core.Connectivity;
import io.cyxcloud.machine.peer.core.Revision;
import io.cyxcloud.machine.peer.core.SharedState;
import io.cyxcloud.machine.peer.core.SharedState.Applicant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An operation of the peer API. A connection carries one request and one response, each as a {@link
 * PeerFrame}. Only {@link #PROBE} may be repeated on it.
 *
 * @param <Q> the request's type; {@code Boolean} if it has no content
 * @param <R> the response's type, likewise
 */
record PeerCall<Q, R>(String name, Caller caller, Class<Q> request, Class<R> response) {
    /** The least privileged caller that may make a call. */
    enum Caller {
        ANYONE,
        OPERATOR,
        MACHINE
    }

    /** Everything that a machine knows. The receiver merges it into its own knowledge. */
    record Gossip(Roster roster, Revision committed) {}

    /** Asks for a promise or, with a proposal, for its acceptance. */
    record VoteRequest(Gossip gossip, Ballot ballot, @Nullable SharedState proposal) {}

    /** The vote is in favor if {@code promised} is the request's ballot. */
    record Vote(Gossip gossip, Ballot promised, Revision accepted) {}

    /** The secret is for {@link ProbeDatagrams}. */
    record Probe(int machine, String secret, List<Connectivity.Relayed> reports) {}

    /** Asks whether a port is open. With {@code opens}, an excluded machine opens it briefly. */
    record PortQuery(int port, boolean opens) {}

    /** Has the token's secret. */
    record JoinRequest(String secret, Applicant applicant, RulesRange supported) {}

    /** Names a cluster and its CA, with a signature by the {@link JoinSecret}. */
    record Introduction(UUID cluster, String fingerprint, String signature) {}

    /** See {@link SharedState#edit}. With {@code everywhere}, a majority is not enough. */
    record FileEdit(Map<String, String> before, Map<String, String> after, boolean everywhere) {}

    record MachineChange(int machine, MachineState state) {}

    /** Concerns a disk of the machine that receives it. */
    record DiskChange(int disk, DiskState state) {}

    /** Takes a random challenge. */
    static final PeerCall<UUID, Introduction> INTRODUCE =
            new PeerCall<>("introduce", Caller.ANYONE, UUID.class, Introduction.class);

    static final PeerCall<JoinRequest, Gossip> JOIN =
            new PeerCall<>("join", Caller.ANYONE, JoinRequest.class, Gossip.class);

    static final PeerCall<Boolean, Roster> ROSTER =
            new PeerCall<>("roster", Caller.OPERATOR, Boolean.class, Roster.class);

    /** Returns a join token that is valid for the given number of ms. */
    static final PeerCall<Long, String> INVITE =
            new PeerCall<>("invite", Caller.OPERATOR, Long.class, String.class);

    static final PeerCall<FileEdit, Boolean> EDIT =
            new PeerCall<>("edit", Caller.OPERATOR, FileEdit.class, Boolean.class);

    static final PeerCall<MachineChange, Boolean> CHANGE_MACHINE =
            new PeerCall<>("change-machine", Caller.OPERATOR, MachineChange.class, Boolean.class);

    static final PeerCall<DiskChange, Boolean> CHANGE_DISK =
            new PeerCall<>("change-disk", Caller.OPERATOR, DiskChange.class, Boolean.class);

    /** See {@link Departures#leave}. */
    static final PeerCall<Boolean, Boolean> LEAVE =
            new PeerCall<>("leave", Caller.OPERATOR, Boolean.class, Boolean.class);

    /** See {@link Departures#retire}. */
    static final PeerCall<Integer, Boolean> RETIRE =
            new PeerCall<>("retire", Caller.OPERATOR, Integer.class, Boolean.class);

    /** See {@link SharedState#rotate}. */
    static final PeerCall<FileEdit, Boolean> ROTATE =
            new PeerCall<>("rotate", Caller.MACHINE, FileEdit.class, Boolean.class);

    /** Succeeds once the receiver uses the CAs with this {@link SharedAuthority#digest}. */
    static final PeerCall<String, Boolean> CONFIRM =
            new PeerCall<>("confirm", Caller.MACHINE, String.class, Boolean.class);

    static final PeerCall<Gossip, Gossip> EXCHANGE =
            new PeerCall<>("exchange", Caller.MACHINE, Gossip.class, Gossip.class);

    static final PeerCall<Probe, Probe> PROBE =
            new PeerCall<>("probe", Caller.MACHINE, Probe.class, Probe.class);
    static final PeerCall<PortQuery, Boolean> LISTENS =
            new PeerCall<>("listens", Caller.MACHINE, PortQuery.class, Boolean.class);

    static final PeerCall<VoteRequest, Vote> VOTE =
            new PeerCall<>("vote", Caller.MACHINE, VoteRequest.class, Vote.class);

    /** Informs the receiver that it has been removed. It gets no more keys. */
    static final PeerCall<Boolean, Boolean> DISMISS =
            new PeerCall<>("dismiss", Caller.MACHINE, Boolean.class, Boolean.class);

    /** Returns whether the caller must have proved the cluster secret, if there is one. */
    boolean needsSecret() {
        return caller != Caller.ANYONE || equals(JOIN);
    }
}
