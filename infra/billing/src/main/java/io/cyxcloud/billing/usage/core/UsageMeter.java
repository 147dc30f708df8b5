package io.cyxcloud.billing.usage.core;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Accumulates storage over time and requests, per account and day. The sums are independent of
 * input order: added bytes count for the rest of their day and all later days, and removed bytes
 * count negatively in the same way. Not thread-safe.
 */
final class UsageMeter<A> {
    /**
     * One day's totals.
     *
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

    /** One account's counters. The arrays are indexed by day. */
    private static final class Account {
        private long storedBefore;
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

    private final DayRange days;
    private final Function<A, Presence> presences;
    private final Map<A, Account> accounts = new HashMap<>();

    /**
     * Creates an empty meter.
     *
     * @param presences returns the periods during which an account's stored bytes count
     */
    UsageMeter(DayRange days, Function<A, Presence> presences) {
        this.days = days;
        this.presences = presences;
    }

    /** Changes an account's stored bytes from the given time on. The change may be negative. */
    void addStored(A accountId, long atMs, long bytes) {
        int day = days.index(atMs);
        if (bytes == 0 || day >= days.count()) {
            return;
        }
        Account account = account(accountId);
        if (day < 0) {
            account.storedBefore += bytes;
            return;
        }
        account.gained[day] += bytes;
        account.gainedByteMs[day] =
                account.gainedByteMs[day].add(
                        product(
                                bytes,
                                presences.apply(accountId).presentMs(atMs, days.endMs(day))));
    }

    void addRequests(A accountId, long atMs, long requestCount, long bytes) {
        int day = days.index(atMs);
        if (day >= 0 && day < days.count()) {
            Account account = account(accountId);
            account.requestCount[day] += requestCount;
            account.bytes[day] += bytes;
        }
    }

    Set<A> accounts() {
        return Collections.unmodifiableSet(accounts.keySet());
    }

    Reading read(A accountId, int day) {
        Account account = accounts.get(accountId);
        if (account == null) {
            return Reading.ZERO;
        }
        long held = account.storedBefore;
        for (int before = 0; before < day; before++) {
            held += account.gained[before];
        }
        long presentMs = presences.apply(accountId).presentMs(days.beginMs(day), days.endMs(day));
        return new Reading(
                product(held, presentMs).add(account.gainedByteMs[day]),
                account.requestCount[day],
                account.bytes[day]);
    }

    private Account account(A accountId) {
        return accounts.computeIfAbsent(accountId, _ -> new Account(days.count()));
    }

    private static BigInteger product(long bytes, long ms) {
        return BigInteger.valueOf(bytes).multiply(BigInteger.valueOf(ms));
    }
}
