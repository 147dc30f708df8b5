package io.cyxcloud.infra.usage.core;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Accumulates storage over time and requests, per account and day. The sums are independent of input order: added bytes count for the rest of their day and all later days, and removed bytes count negatively in the same way. Not thread-safe.
 */
final class Meter<A> {
    /**
 * One day's totals.
 * @param byteMs the exact product of stored bytes and milliseconds
 */
    record Reading(BigInteger byteMs, long requestCount, long bytes) {
        static final Reading ZERO = new Reading(BigInteger.ZERO, 0, 0);

        Reading plus(Reading other) {
            return new Reading(
                    byteMs.add(other.byteMs),
                    requestCount + other.requestCount,
                    bytes + other.bytes);
        }
    }

    /**
 * One account's counters. The arrays are indexed by day.
 */
    private static final class Account {
        private long heldBefore;
        private final long[] gained;
        private final BigInteger[] gainedByteMs;
        private final long[] requestCount;
        private final long[] bytes;

        Account(int dayCount) {
            gained = new long[dayCount];
            gainedByteMs = new BigInteger[dayCount];
            Arrays.fill(gainedByteMs, BigInteger.ZERO);
            requestCount = new long[dayCount];
            bytes = new long[dayCount];
        }
    }

    private final Days days;
    private final Function<A, Presence> presences;
    private final Map<A, Account> accounts = new HashMap<>();

    /**
 * Creates an empty meter.
 * @param presences returns the periods during which an account's stored bytes count
 */
    Meter(Days days, Function<A, Presence> presences) {
        this.days = days;
        this.presences = presences;
    }

    /**
 * Changes an account's stored bytes from the given time on. The change may be negative.
 */
    void hold(A who, long atMs, long bytes) {
        int day = days.index(atMs);
        if (bytes == 0 || day >= days.count()) {
            return;
        }
        Account account = account(who);
        if (day < 0) {
            account.heldBefore += bytes;
            return;
        }
        account.gained[day] += bytes;
        account.gainedByteMs[day] =
                account.gainedByteMs[day].add(
                        product(bytes, presences.apply(who).presentMs(atMs, days.endMs(day))));
    }

    void answer(A who, long atMs, long requestCount, long bytes) {
        int day = days.index(atMs);
        if (day >= 0 && day < days.count()) {
            Account account = account(who);
            account.requestCount[day] += requestCount;
            account.bytes[day] += bytes;
        }
    }

    Set<A> accounts() {
        return Collections.unmodifiableSet(accounts.keySet());
    }

    Reading read(A who, int day) {
        Account account = accounts.get(who);
        if (account == null) {
            return Reading.ZERO;
        }
        long held = account.heldBefore;
        for (int before = 0; before < day; before++) {
            held += account.gained[before];
        }
        long presentMs = presences.apply(who).presentMs(days.beginMs(day), days.endMs(day));
        return new Reading(
                product(held, presentMs).add(account.gainedByteMs[day]),
                account.requestCount[day],
                account.bytes[day]);
    }

    private Account account(A who) {
        return accounts.computeIfAbsent(who, _ -> new Account(days.count()));
    }

    private static BigInteger product(long bytes, long ms) {
        return BigInteger.valueOf(bytes).multiply(BigInteger.valueOf(ms));
    }
}
