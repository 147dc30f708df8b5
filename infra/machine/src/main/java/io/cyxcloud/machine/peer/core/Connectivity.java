package io.cyxcloud.machine.peer.core;

import io.cyxcloud.machine.core.SyncTimes;
import io.cyxcloud.machine.peer.core.LinkReport.Vote;
import io.cyxcloud.machine.peer.core.LinkReport.WriteShare;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides whether this machine steps aside, so that a fully connected majority can serve, and no
 * slow disk delays its log. Only availability depends on it: to the others, an excluded machine is
 * a stopped one whose shards may still be readable.
 *
 * <p>Time is the number of calls to {@link #tick}, so it stands still while this process does not
 * run. Not thread-safe.
 */
public final class Connectivity {
    /** The pause between ticks, and between the probes of a link. */
    public static final long TICK_MS = 500;

    /** The number of datagrams per tick and link. */
    public static final int BURST_SIZE = 16;

    private static final int REPORT_AGE_TICKS_MAX = 8;

    /** The links that one fault breaks are reported within this time of each other. */
    private static final int CONFIRM_TICKS = 3;

    /** After a start or a full partition, the links come up within this time of each other. */
    private static final int SETTLE_TICKS = 12;

    /** How long an excluded machine waits for missing reports before it returns to help. */
    private static final int NEEDED_TICKS = 6;

    /**
     * How long a voter that returns to help counts as one while its replica starts. The machine
     * that it replaces then steps aside during the same outage, instead of causing a second one.
     */
    private static final int STARTING_TICKS_MAX = 30;

    private static final int STABLE_TICKS_MIN = 20;
    private static final int STABLE_TICKS_MAX = 160;

    /** An exclusion this soon after a return doubles the time for which links must be stable. */
    private static final int RELAPSE_TICKS = 120;

    /** A report and its age. Each hop adds a tick, so that relaying cannot keep it fresh. */
    public record Relayed(LinkReport report, int ageTicks) {
        private Relayed older() {
            return new Relayed(report, ageTicks + 1);
        }
    }

    private enum Position {
        IN_MAJORITY,
        OUTSIDE_MAJORITY,
        NO_MAJORITY,
        ALONE
    }

    private final int self;
    private final Map<Integer, LinkHistory> links = new TreeMap<>();
    private final Map<Integer, Relayed> reports = new TreeMap<>();
    private Vote vote = Vote.NONE;
    private WriteShare share = WriteShare.UNKNOWN;
    private SyncTimes syncs = SyncTimes.UNKNOWN;
    private Position position = Position.NO_MAJORITY;
    private long positionTicks;
    private long contactTicks;
    private int startingTicksLeft;
    private long includedTicks = RELAPSE_TICKS;
    private int stableTicks = STABLE_TICKS_MIN;
    private boolean isExcluded;
    private boolean leftAsVoter;

    public Connectivity(int self) {
        this.self = self;
    }

    /** Returns the content of a probe or of its response. */
    public List<Relayed> reports() {
        return List.copyOf(reports.values());
    }

    /** Records another machine's probe. */
    public void onRequest(int from, List<Relayed> received) {
        link(from).ifPresent(LinkHistory::onRequest);
        merge(received);
    }

    /** Records the response to this machine's probe. */
    public void onResponse(int from, List<Relayed> received) {
        link(from).ifPresent(LinkHistory::onResponse);
        merge(received);
    }

    /** Records a datagram. A machine numbers those for each link consecutively. */
    public void onDatagram(int from, long sequence) {
        link(from).ifPresent(link -> link.onDatagram(sequence));
    }

    /** Records a test of another machine's ports, with the one that failed, if any. */
    public void onPortsTested(int peer, OptionalInt failed) {
        link(peer).ifPresent(link -> link.onPortsTested(failed));
    }

    /** Advances the time and decides, given the numbers of the other members. */
    public void tick(Set<Integer> peers, Vote ownVote, WriteShare ownShare, SyncTimes ownSyncs) {
        boolean isStarting = startingTicksLeft > 0 && ownVote == Vote.NONE && !isExcluded;
        startingTicksLeft = isStarting ? startingTicksLeft - 1 : 0;
        vote = isStarting ? Vote.FOLLOWER : ownVote;
        share = ownShare;
        syncs = ownSyncs;
        links.keySet().retainAll(peers);
        peers.forEach(peer -> links.computeIfAbsent(peer, _ -> new LinkHistory()).tick());
        reports.keySet().retainAll(peers);
        reports.replaceAll((_, report) -> report.older());
        reports.values().removeIf(report -> report.ageTicks() > REPORT_AGE_TICKS_MAX);
        updateOwnReport();

        Set<Integer> majority = matrix().majority(peers.size() + 1);
        Position next = positionIn(majority);
        positionTicks = next == position ? positionTicks + 1 : 1;
        position = next;
        contactTicks = 2 * reports.size() > peers.size() + 1 ? contactTicks + 1 : 0;
        includedTicks = isExcluded ? 0 : includedTicks + 1;
        if (isExcluded) {
            isExcluded = !mayReturn();
            startingTicksLeft = leftAsVoter && majority.isEmpty() ? STARTING_TICKS_MAX : 0;
        } else if (mustStepAside()) {
            isExcluded = true;
            leftAsVoter = ownVote != Vote.NONE;
            stableTicks =
                    includedTicks < RELAPSE_TICKS
                            ? Math.min(2 * stableTicks, STABLE_TICKS_MAX)
                            : STABLE_TICKS_MIN;
        }
        updateOwnReport();
    }

    public boolean isSilent(int peer) {
        return link(peer).filter(LinkHistory::isSilent).isPresent();
    }

    public boolean isExcluded() {
        return isExcluded;
    }

    /** Returns the machines that recently reported themselves as excluded. */
    public List<Integer> excluded() {
        return reports.values().stream()
                .map(Relayed::report)
                .filter(LinkReport::isExcluded)
                .map(LinkReport::machine)
                .toList();
    }

    /** Returns whether this machine needs another for the log's quorum, and hears from none. */
    public boolean isCutOff() {
        return position == Position.ALONE
                && vote != Vote.NONE
                && links.values().stream().allMatch(LinkHistory::isSilent);
    }

    /** Describes the unreachable machines, the failed links, the slow and the excluded machines. */
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        links.forEach((peer, link) -> {
            if (link.isSilent() && !reports.containsKey(peer)) {
                problems.add("machine m%d is unreachable from m%d".formatted(peer, self));
            }
        });
        problems.addAll(matrix().problems());
        return problems;
    }

    private Position positionIn(Set<Integer> majority) {
        if (majority.isEmpty()) {
            return reports.size() == 1 && !links.isEmpty() ? Position.ALONE : Position.NO_MAJORITY;
        }
        return majority.contains(self) ? Position.IN_MAJORITY : Position.OUTSIDE_MAJORITY;
    }

    private boolean mustStepAside() {
        return position == Position.OUTSIDE_MAJORITY
                && positionTicks >= CONFIRM_TICKS
                && (contactTicks >= SETTLE_TICKS || !peers(LinkHistory::isFlapping).isEmpty());
    }

    private boolean mayReturn() {
        boolean hearsAll = reports.size() > links.size();
        return switch (position) {
            case IN_MAJORITY -> positionTicks >= stableTicks;
            case NO_MAJORITY -> positionTicks >= (hearsAll ? CONFIRM_TICKS : NEEDED_TICKS);
            case OUTSIDE_MAJORITY, ALONE -> false;
        };
    }

    private void merge(List<Relayed> received) {
        for (Relayed one : received) {
            if (links.containsKey(one.report().machine())
                    && one.ageTicks() < REPORT_AGE_TICKS_MAX) {
                reports.merge(
                        one.report().machine(),
                        one.older(),
                        (known, other) -> known.ageTicks() < other.ageTicks() ? known : other);
            }
        }
    }

    private void updateOwnReport() {
        Map<Integer, Integer> blockedPorts = new TreeMap<>();
        links.forEach(
                (peer, link) -> link.blockedPort().ifPresent(port -> blockedPorts.put(peer, port)));
        LinkReport own =
                new LinkReport(
                        self,
                        vote,
                        share,
                        syncs,
                        peers(LinkHistory::isSilent),
                        blockedPorts,
                        peers(LinkHistory::isLossy),
                        !peers(LinkHistory::isLossSevere).isEmpty(),
                        isExcluded);
        reports.put(self, new Relayed(own, 0));
    }

    private LinkMatrix matrix() {
        return new LinkMatrix(reports.values().stream().map(Relayed::report).toList());
    }

    private Optional<LinkHistory> link(int peer) {
        return Optional.ofNullable(links.get(peer));
    }

    private Set<Integer> peers(Predicate<LinkHistory> filter) {
        return links.entrySet().stream()
                .filter(link -> filter.test(link.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
