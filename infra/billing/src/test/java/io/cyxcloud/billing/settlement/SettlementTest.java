package io.cyxcloud.billing.settlement;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.billing.settlement.solana.SolanaLedger;
import io.cyxcloud.events.settlement.SettlementEvent;
import io.cyxcloud.events.settlement.SettlementEvent.PayoutPlanned;
import io.cyxcloud.events.settlement.Transfer;
import io.cyxcloud.events.usage.Day;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.testkit.Seeds;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import software.sava.core.accounts.Signer;
import software.sava.core.encoding.Base58;

/** Checks that every operator is paid exactly once, despite crashes and concurrent runs. */
class SettlementTest {
    private static final int CHAINS = Integer.getInteger("chains", 1);
    private static final int RUNS_MAX = 100;
    private static final Day DAY = new Day("2026-12-20");

    /** Simulates a process crash. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    /** Runs an action once, after a given number of steps. */
    private static final class StepTrigger {
        private int remaining;
        private final Runnable event;

        StepTrigger(int remaining, Runnable event) {
            this.remaining = remaining;
            this.event = event;
        }

        void step() {
            remaining--;
            if (remaining == -1) {
                event.run();
            }
        }

        boolean hasFired() {
            return remaining < 0;
        }
    }

    /** One process's read position in the shared events. */
    static final class JournalView implements SettlementJournal {
        private final List<SettlementEvent> events;
        private final Runnable onStep;
        private int readCount;

        JournalView(List<SettlementEvent> events, Runnable onStep) {
            this.events = events;
            this.onStep = onStep;
        }

        @Override
        public void append(SettlementEvent event) {
            onStep.run();
            events.add(event);
            onStep.run();
        }

        @Override
        public void read(Consumer<SettlementEvent> sink) {
            onStep.run();
            while (readCount < events.size()) {
                sink.accept(events.get(readCount));
                readCount++;
            }
        }
    }

    private final long seed = Seeds.next();
    private final Random random = new Random(seed);
    private final Signer payer = Signer.createFromPrivateKey(bytes());
    private final List<List<Transfer>> batches =
            List.of(transfers(SolanaLedger.TRANSFERS_MAX), transfers(1));

    @Test
    void resumesAfterCrashAtAnyStep() {
        injectAtEveryStep(_ -> {
            throw new Killed();
        });
    }

    @Test
    void paysOnceWhenAnotherProcessRunsAtAnyStep() {
        injectAtEveryStep(world -> world.pay(() -> {}));
    }

    private interface Event {
        void happen(World world);
    }

    /** A simulated chain and journal. */
    private final class World {
        private final List<SettlementEvent> events = new ArrayList<>();
        private Runnable onStep = () -> {};
        private final TestChain chain = new TestChain(random, () -> onStep.run());

        void pay(Runnable each) {
            Runnable before = onStep;
            onStep = each;
            try {
                Settlement settlement =
                        new Settlement(
                                new JournalView(events, () -> onStep.run()),
                                new SolanaLedger(chain, payer, Duration.ZERO),
                                InstantSource.system());
                for (Day day : List.of(DAY, DAY.plus(1))) { // Both days have equal amounts.
                    payWithRetries(settlement, new PayoutPlanned(day, batches, 0));
                }
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            } finally {
                onStep = before;
            }
        }
    }

    private static void payWithRetries(Settlement settlement, PayoutPlanned plan)
            throws InterruptedException {
        for (int run = 0; run < RUNS_MAX; run++) {
            try {
                var _ = settlement.pay(plan);
                return;
            } catch (OperatorException e) {
                assertThat(e).hasMessageContaining("run the command again to resume");
            }
        }
        throw new AssertionError("the payout is incomplete after " + RUNS_MAX + " runs");
    }

    private void injectAtEveryStep(Event event) {
        for (int number = 0; number < CHAINS; number++) {
            boolean reached = true;
            for (int at = 0; reached; at++) {
                World world = new World();
                StepTrigger trigger = new StepTrigger(at, () -> event.happen(world));
                try {
                    world.pay(trigger::step);
                } catch (Killed _) {
                    world.chain.advance(random.nextInt(20));
                    world.pay(() -> {});
                }
                world.chain.advance(20); // Let in-flight payments arrive.
                assertThat(world.chain.balances)
                        .as("-Dseed=%d, chain %d, step %d", seed, number, at)
                        .isEqualTo(owed());
                reached = trigger.hasFired();
            }
        }
    }

    private Map<String, Long> owed() {
        Map<String, Long> owed = new HashMap<>();
        batches.forEach(batch ->
                batch.forEach(one -> owed.merge(one.wallet(), 2 * one.amount(), Long::sum)));
        return owed;
    }

    private List<Transfer> transfers(int count) {
        List<Transfer> transfers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            transfers.add(new Transfer(Base58.encode(bytes()), 1 + random.nextInt(1_000_000)));
        }
        return transfers;
    }

    private byte[] bytes() {
        byte[] bytes = new byte[32];
        random.nextBytes(bytes);
        return bytes;
    }
}
