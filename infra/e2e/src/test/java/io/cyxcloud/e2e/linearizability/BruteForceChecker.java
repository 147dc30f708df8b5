package io.cyxcloud.e2e.linearizability;

import java.util.ArrayList;
import java.util.List;

/**
 * A reference implementation of {@link LinearizabilityChecker} that tries every order. Only for
 * short histories.
 */
final class BruteForceChecker {
    private BruteForceChecker() {}

    static boolean isLinearizable(List<Operation> history) {
        return isLinearizable(Register.ABSENT, history);
    }

    private static boolean isLinearizable(int value, List<Operation> remaining) {
        if (remaining.stream().allMatch(Operation::isUnknown)) {
            return true;
        }
        long firstEndNs = remaining.stream().mapToLong(Operation::endNs).min().orElseThrow();
        for (int i = 0; i < remaining.size(); i++) {
            Operation next = remaining.get(i);
            if (next.startNs() <= firstEndNs
                    && Register.isValidResult(value, next.call(), next.response())) {
                List<Operation> rest = new ArrayList<>(remaining);
                rest.remove(i);
                if (isLinearizable(Register.after(value, next.call()), rest)) {
                    return true;
                }
            }
        }
        return false;
    }
}
