package io.cyxcloud.server.machine;

import io.cyxcloud.server.roles.RoleKind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** The roles of one process, each with its {@link RoleKeeper}. Thread-safe. */
final class RoleSet {
    private record Role(RoleKind kind, String name) {}

    private final Map<Role, RoleKeeper> keepers = new ConcurrentHashMap<>();

    /** Returns a role's keeper, which starts nothing until it is asked to. */
    RoleKeeper keeper(RoleKind kind, String name) {
        return keepers.computeIfAbsent(
                new Role(kind, name), _ -> new RoleKeeper(name, RoleKeeper.Policy.UNATTENDED));
    }

    /** See {@link RoleKeeper#outwaitPredecessor}. */
    void outwaitPredecessors() {
        keepers.values().forEach(RoleKeeper::outwaitPredecessor);
    }

    /** Stops the roles of some kinds in parallel, and waits for at most the timeout in total. */
    void stop(Predicate<RoleKind> kinds, Duration timeout) {
        List<RoleKeeper> stopping =
                keepers.entrySet().stream()
                        .filter(role -> kinds.test(role.getKey().kind()))
                        .map(Map.Entry::getValue)
                        .toList();
        stopping.forEach(role -> role.want(null));
        long endNs = System.nanoTime() + timeout.toNanos();
        for (RoleKeeper role : stopping) {
            role.awaitSettled(Duration.ofNanos(endNs - System.nanoTime()));
        }
    }
}
