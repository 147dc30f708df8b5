package io.cyxcloud.e2e.linearizability;

import io.cyxcloud.e2e.linearizability.Call.Create;
import io.cyxcloud.e2e.linearizability.Call.Delete;
import io.cyxcloud.e2e.linearizability.Call.Put;
import io.cyxcloud.e2e.linearizability.Call.Read;
import io.cyxcloud.e2e.linearizability.Call.Replace;
import io.cyxcloud.e2e.linearizability.CallResult.Done;
import io.cyxcloud.e2e.linearizability.CallResult.Observed;
import io.cyxcloud.e2e.linearizability.CallResult.Rejected;
import io.cyxcloud.e2e.linearizability.CallResult.Unknown;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Builds hand-written and random histories. */
final class Histories {
    private static final int CLIENT = 1;

    private Histories() {}

    static Operation put(long start, long end, int value) {
        return new Operation(CLIENT, start, end, new Put(value), new Done());
    }

    static Operation created(long start, long end, int value) {
        return new Operation(CLIENT, start, end, new Create(value), new Done());
    }

    static Operation replace(long start, long end, int expected, int value) {
        return new Operation(CLIENT, start, end, new Replace(expected, value), new Done());
    }

    static Operation delete(long start, long end) {
        return new Operation(CLIENT, start, end, new Delete(), new Done());
    }

    static Operation read(long start, long end, int value) {
        return new Operation(CLIENT, start, end, new Read(), new Observed(value));
    }

    static Operation rejected(long start, long end, Call call) {
        return new Operation(CLIENT, start, end, call, new Rejected());
    }

    static Operation unknown(long start, Call call) {
        return new Operation(CLIENT, start, Operation.NEVER, call, new Unknown());
    }

    /**
     * Generates a linearizable history with about {@code clients} concurrent operations. Each
     * operation takes effect at some point in its interval. One in twenty loses its response, and
     * half of those never take effect.
     */
    static List<Operation> random(Random random, int count, int clients) {
        List<Operation> history = new ArrayList<>();
        int value = Register.ABSENT;
        int older = Register.ABSENT;
        for (int i = 1; i <= count; i++) {
            long at = i * 1_000L;
            long start = at - random.nextInt(clients * 1_000);
            long end = at + random.nextInt(clients * 1_000);
            Call call = call(random, i, value, older);
            boolean lost = random.nextInt(20) == 0;
            CallResult response =
                    call instanceof Read
                            ? new Observed(value)
                            : Register.isValidResult(value, call, new Done())
                                    ? new Done()
                                    : new Rejected();
            if (!lost || random.nextBoolean()) {
                older = value;
                value = Register.after(value, call);
            }
            history.add(
                    lost
                            ? unknown(start, call)
                            : new Operation(i % clients, start, end, call, response));
        }
        return history;
    }

    /** Returns the history with one result changed. It may still be linearizable. */
    static List<Operation> mutated(Random random, List<Operation> history) {
        List<Operation> mutated = new ArrayList<>(history);
        int index = random.nextInt(mutated.size());
        Operation one = mutated.get(index);
        CallResult other =
                switch (one.response()) {
                    case Observed _ -> new Observed(random.nextInt(history.size() + 1));
                    case Done _ -> new Rejected();
                    case Rejected _ -> new Done();
                    case Unknown unknown -> unknown;
                };
        mutated.set(index, one.with(one.call(), other));
        return mutated;
    }

    private static Call call(Random random, int fresh, int current, int older) {
        return switch (random.nextInt(8)) {
            case 0, 1 -> new Put(fresh);
            case 2 -> new Create(fresh);
            case 3 -> replace(current, fresh);
            case 4 -> replace(older, fresh);
            case 5 -> new Delete();
            default -> new Read();
        };
    }

    private static Call replace(int expected, int fresh) {
        return expected == Register.ABSENT ? new Create(fresh) : new Replace(expected, fresh);
    }
}
