package io.cyxcloud.machine.peer.core;

import io.cyxcloud.machine.core.SyncTimes;
import io.cyxcloud.machine.peer.core.LinkReport.Vote;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Who reaches whom, among the machines with a recent report. Immutable. */
final class LinkMatrix {
    /** Of the log's three voters. */
    private static final int QUORUM = 2;

    private final List<LinkReport> reports;
    private final boolean isLossSevere;
    private final List<LinkReport> slow;

    LinkMatrix(List<LinkReport> reports) {
        this.reports = List.copyOf(reports);
        // The links of a lossy machine must fail together, or the first would blame its other end.
        this.isLossSevere = reports.stream().anyMatch(LinkReport::isLossSevere);
        this.slow = reports.stream().filter(one -> isSlow(one, reports)).toList();
    }

    /** Returns whether a machine's log replica is far slower than a quorum of the others. */
    private static boolean isSlow(LinkReport one, List<LinkReport> all) {
        Predicate<SyncTimes> isQuicker =
                one.isExcluded() ? one.syncs()::staysSlowBeside : one.syncs()::isSlowBeside;
        return all.stream().map(LinkReport::syncs).filter(isQuicker).count() >= QUORUM;
    }

    /**
     * Chooses a fully connected majority of the members that has the log's quorum. It prefers one
     * that can write shards, even over lossy links or with a slow machine.
     *
     * @return machine numbers; empty if none is found
     */
    Set<Integer> majority(int memberCount) {
        int writeQuorum = reports.stream().mapToInt(one -> one.share().quorum()).max().orElse(0);
        return search(memberCount, this::isFailed, writeQuorum)
                .or(() -> search(memberCount, LinkMatrix::isBroken, writeQuorum))
                .or(() -> search(memberCount, this::isFailed, 0))
                .orElse(Set.of());
    }

    /** The search is greedy, and complete for three machines. */
    private Optional<Set<Integer>> search(
            int memberCount, BiPredicate<LinkReport, LinkReport> isUnusable, int shardsMin) {
        List<LinkReport> ranked =
                reports.stream()
                        .sorted(
                                Comparator.comparing(LinkReport::isExcluded)
                                        .thenComparingLong(this::failedLinkCount)
                                        .thenComparing(this::hasBlockedPort)
                                        .thenComparing(LinkReport::vote)
                                        .thenComparingInt(LinkReport::machine))
                        .toList();
        for (LinkReport first : ranked) {
            List<LinkReport> chosen = new ArrayList<>(List.of(first));
            for (LinkReport next : ranked) {
                if (chosen.stream()
                        .noneMatch(one -> one.equals(next) || isUnusable.test(one, next))) {
                    chosen.add(next);
                }
            }
            long votes =
                    chosen.stream()
                            .filter(one -> !one.isExcluded() && one.vote() != Vote.NONE)
                            .count();
            int shardCount = chosen.stream().mapToInt(one -> one.share().shardCount()).sum();
            if (2 * chosen.size() > memberCount && votes >= QUORUM && shardCount >= shardsMin) {
                return Optional.of(
                        chosen.stream().map(LinkReport::machine).collect(Collectors.toSet()));
            }
        }
        return Optional.empty();
    }

    /** Describes the failed links, and the slow and the excluded machines. */
    List<String> problems() {
        List<String> problems = new ArrayList<>();
        for (LinkReport one : reports) {
            for (LinkReport other : reports) {
                Integer port = one.blockedPorts().get(other.machine());
                if (port != null) {
                    problems.add(
                            "port %d of m%d is unreachable from m%d"
                                    .formatted(port, other.machine(), one.machine()));
                }
                if (one.machine() < other.machine()
                        && (isSilent(one, other) || isLossy(one, other))) {
                    String state = isSilent(one, other) ? "has failed" : "loses packets";
                    problems.add(
                            "the link between m%d and m%d %s"
                                    .formatted(one.machine(), other.machine(), state));
                }
            }
            if (slow.contains(one) || one.syncs().sustainedMs() >= SyncTimes.SLOW_MS) {
                problems.add(
                        "the disk with the log replica of m%d syncs too slowly. Check it, and replace it if that lasts"
                                .formatted(one.machine()));
            }
            if (one.isExcluded()) {
                problems.add("machine m" + one.machine() + " is excluded until it is stable");
            }
        }
        return problems;
    }

    private long failedLinkCount(LinkReport one) {
        return reports.stream().filter(other -> isFailed(one, other)).count();
    }

    private boolean hasBlockedPort(LinkReport one) {
        return reports.stream().anyMatch(other -> other.blockedPorts().containsKey(one.machine()));
    }

    /** The links of a slow machine count as failed, since every write would wait for it. */
    private boolean isFailed(LinkReport one, LinkReport other) {
        return isBroken(one, other)
                || isLossy(one, other)
                || slow.contains(one)
                || slow.contains(other);
    }

    private boolean isLossy(LinkReport one, LinkReport other) {
        return isLossSevere
                && (one.lossy().contains(other.machine()) || other.lossy().contains(one.machine()));
    }

    private static boolean isBroken(LinkReport one, LinkReport other) {
        return isSilent(one, other)
                || one.blockedPorts().containsKey(other.machine())
                || other.blockedPorts().containsKey(one.machine());
    }

    /** Both ends must agree. A machine that was paused or restarted has observed no silence. */
    private static boolean isSilent(LinkReport one, LinkReport other) {
        return one.silent().contains(other.machine()) && other.silent().contains(one.machine());
    }
}
