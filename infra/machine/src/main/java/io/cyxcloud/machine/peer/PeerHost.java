package io.cyxcloud.machine.peer;

import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.RosterStore;
import io.cyxcloud.machine.peer.PeerClient.Target;
import io.cyxcloud.machine.peer.core.Ledger;
import io.cyxcloud.runtime.process.Parallel;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The disks, network and threads that votes use; a simulation replaces them. Each update is atomic,
 * and durable when it returns. Blocking and thread-safe.
 */
interface PeerHost {
    Roster roster();

    Ledger ledger();

    void updateRoster(UnaryOperator<Roster> change) throws IOException;

    Ledger updateLedger(UnaryOperator<Ledger> change) throws IOException;

    /** See {@link PeerClient#call}. */
    <Q, R> R call(Target target, PeerCall<Q, R> call, Q request) throws IOException;

    <T, R> List<R> inParallel(List<T> inputs, Function<T, R> action);

    /** Waits for a random time. */
    void backOff(int delayMsMax) throws InterruptedException;

    /** A running server. */
    record Real(RosterStore store, SharedFiles files, PeerClient client) implements PeerHost {
        @Override
        public Roster roster() {
            return store.current();
        }

        @Override
        public Ledger ledger() {
            return files.ledger();
        }

        @Override
        public void updateRoster(UnaryOperator<Roster> change) throws IOException {
            var _ = store.update(change);
        }

        @Override
        public Ledger updateLedger(UnaryOperator<Ledger> change) throws IOException {
            return files.update(change);
        }

        @Override
        public <Q, R> R call(Target target, PeerCall<Q, R> call, Q request) throws IOException {
            return client.call(target, call, request, PeerClient.LOCAL_WORK);
        }

        @Override
        public <T, R> List<R> inParallel(List<T> inputs, Function<T, R> action) {
            return Parallel.map(inputs, action);
        }

        @Override
        public void backOff(int delayMsMax) throws InterruptedException {
            Thread.sleep(ThreadLocalRandom.current().nextInt(delayMsMax));
        }
    }
}
