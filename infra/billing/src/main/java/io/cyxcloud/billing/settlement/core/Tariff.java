package io.cyxcloud.billing.settlement.core;

import io.cyxcloud.billing.usage.core.UsageStatement;
import io.cyxcloud.events.settlement.Transfer;
import io.cyxcloud.events.usage.AccountKind;
import io.cyxcloud.events.usage.AccountUsage;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The prices paid to disk operators, in the ledger's smallest unit.
 *
 * @param gibHour the price of storing one GiB for one hour
 * @param gibOut the price of one GiB read by gateways
 */
public record Tariff(BigDecimal gibHour, BigDecimal gibOut) {
    private static final BigDecimal GIB = BigDecimal.valueOf(1L << 30);

    public Tariff {
        if (gibHour.signum() < 0 || gibOut.signum() < 0) {
            throw new IllegalArgumentException("prices must not be negative");
        }
    }

    /**
     * Returns the amounts owed for a day, summed per wallet and split into batches.
     *
     * @param wallets the wallet of each disk; a disk without one is not paid
     */
    public List<List<Transfer>> batches(
            UsageStatement statement, Map<String, String> wallets, int batchSize) {
        Map<String, BigDecimal> owed = new TreeMap<>();
        for (AccountUsage line : statement.lines()) {
            String wallet = wallets.get(line.account());
            if (line.kind() == AccountKind.DISK && wallet != null) {
                owed.merge(wallet, earned(line), BigDecimal::add);
            }
        }
        List<Transfer> transfers = new ArrayList<>();
        owed.forEach((wallet, amount) -> {
            long roundedDown = amount.setScale(0, RoundingMode.DOWN).longValueExact();
            if (roundedDown > 0) {
                transfers.add(new Transfer(wallet, roundedDown));
            }
        });
        List<List<Transfer>> batches = new ArrayList<>();
        for (int from = 0; from < transfers.size(); from += batchSize) {
            batches.add(transfers.subList(from, Math.min(from + batchSize, transfers.size())));
        }
        return batches;
    }

    private BigDecimal earned(AccountUsage line) {
        // Division by a power of two is exact.
        return BigDecimal.valueOf(line.byteHours())
                .multiply(gibHour)
                .add(BigDecimal.valueOf(line.egressBytes()).multiply(gibOut))
                .divide(GIB);
    }
}
