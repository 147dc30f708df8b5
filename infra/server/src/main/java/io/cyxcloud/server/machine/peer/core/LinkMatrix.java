package io.cyxcloud.server.machine.peer.core;

import io.cyxcloud.server.machine.peer.core.LinkReport.Vote;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Who reaches whom, among the machines with a recent report. Immutable. */
final class LinkMatrix {
    /** Of the log's three voters. */
    private static final int QUORUM = 2;

    private final List<LinkReport> reports;
    private final boolean isLossSevere;

    LinkMatrix(List<LinkReport> reports) {
        this.reports = List.copyOf(reports);
        // The links of a lossy machine must fail together, or the first would blame its other end.
        this.isLossSevere = reports.stream().anyMatch(LinkReport::isLossSevere);
    }

    /**
     * Chooses a fully connected majority of the members that has the log's quorum. The search is
     * greedy, and complete for three machines.
     *
     * @return machine numbers; empty if none is found
     */
    Set<Integer> majority(int memberCount) {
        List<LinkReport> ranked =
                reports.stream()
                        .sorted(
                                Comparator.comparing(LinkReport::isExcluded)
                                        .thenComparingLong(this::failedLinkCount)
                                        .thenComparing(LinkReport::vote)
                                        .thenComparingInt(LinkReport::machine))
                        .toList();
        for (LinkReport first : ranked) {
            List<LinkReport> chosen = new ArrayList<>(List.of(first));
            for (LinkReport next : ranked) {
                if (chosen.stream().noneMatch(one -> one.equals(next) || isFailed(one, next))) {
                    chosen.add(next);
                }
            }
            long votes =
                    chosen.stream()
                            .filter(one -> !one.isExcluded() && one.vote() != Vote.NONE)
                            .count();
            if (2 * chosen.size() > memberCount && votes >= QUORUM) {
                return chosen.stream().map(LinkReport::machine).collect(Collectors.toSet());
            }
        }
        return Set.of();
    }

    /** Describes the failed links and the excluded machines. */
    List<String> problems() {
        List<String> problems = new ArrayList<>();
        for (LinkReport one : reports) {
            for (LinkReport other : reports) {
                if (one.machine() < other.machine() && isFailed(one, other)) {
                    String state = isSilent(one, other) ? "has failed" : "loses packets";
                    problems.add(
                            "the link between m%d and m%d %s"
                                    .formatted(one.machine(), other.machine(), state));
                }
            }
            if (one.isExcluded()) {
                problems.add(
                        "machine m" + one.machine() + " is excluded until its links are stable");
            }
        }
        return problems;
    }

    private long failedLinkCount(LinkReport one) {
        return reports.stream().filter(other -> isFailed(one, other)).count();
    }

    private boolean isFailed(LinkReport one, LinkReport other) {
        boolean isLossy =
                one.lossy().contains(other.machine()) || other.lossy().contains(one.machine());
        return isSilent(one, other) || (isLossSevere && isLossy);
    }

    /** Both ends must agree. A machine that was paused or restarted has observed no silence. */
    private static boolean isSilent(LinkReport one, LinkReport other) {
        return one.silent().contains(other.machine()) && other.silent().contains(one.machine());
    }
}
