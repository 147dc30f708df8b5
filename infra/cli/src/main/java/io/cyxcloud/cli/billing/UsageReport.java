package io.cyxcloud.cli.billing;

import io.cyxcloud.billing.usage.core.UsageStatement;
import io.cyxcloud.events.usage.AccountKind;
import io.cyxcloud.events.usage.AccountUsage;
import io.cyxcloud.events.usage.Day;
import io.cyxcloud.runtime.json.EventJson;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Formats usage statements as text, CSV or JSON. Pure. */
final class UsageReport {
    private static final BigDecimal GIB = BigDecimal.valueOf(1L << 30);

    /** One account's usage on one day. */
    record Line(
            Day day,
            AccountKind kind,
            String account,
            long byteHours,
            long requestCount,
            long egressBytes) {
        private static Line of(Day day, AccountUsage usage) {
            return new Line(
                    day,
                    usage.kind(),
                    usage.account(),
                    usage.byteHours(),
                    usage.requestCount(),
                    usage.egressBytes());
        }

        private String csv() {
            return String.join(
                    ",",
                    day.value(),
                    kind.name().toLowerCase(Locale.ROOT),
                    account,
                    "" + byteHours,
                    "" + requestCount,
                    "" + egressBytes);
        }
    }

    /** A total over several days. Byte-hours can overflow a long. */
    private record Sum(BigDecimal byteHours, long requestCount, long egressBytes) {
        private static Sum of(Line line) {
            return new Sum(BigDecimal.valueOf(line.byteHours), line.requestCount, line.egressBytes);
        }

        private Sum plus(Sum other) {
            return new Sum(
                    byteHours.add(other.byteHours),
                    requestCount + other.requestCount,
                    egressBytes + other.egressBytes);
        }

        private String text(String first) {
            return String.format(
                    Locale.ROOT,
                    "%-36s %,15.3f %,12d %,18d%n",
                    first,
                    byteHours.divide(GIB, MathContext.DECIMAL64),
                    requestCount,
                    egressBytes);
        }
    }

    private UsageReport() {}

    static List<Line> lines(List<UsageStatement> statements, Predicate<AccountUsage> filter) {
        List<Line> lines = new ArrayList<>();
        for (UsageStatement statement : statements) {
            statement.lines().stream()
                    .filter(filter)
                    .forEach(usage -> lines.add(Line.of(statement.day(), usage)));
        }
        return lines;
    }

    static String csv(List<Line> lines) {
        StringBuilder out =
                new StringBuilder("day,kind,account,byte_hours,requests,egress_bytes\n");
        lines.forEach(line -> out.append(line.csv()).append('\n'));
        return out.toString();
    }

    static String json(List<Line> lines) {
        return EventJson.lines(lines);
    }

    /**
     * Returns a table with one total per account.
     *
     * @param names user names by owner id
     */
    static String byAccount(List<Line> lines, Map<String, String> names) {
        Map<AccountKind, Map<String, Sum>> sums = new TreeMap<>();
        for (Line line : lines) {
            sums.computeIfAbsent(line.kind, _ -> new TreeMap<>())
                    .merge(line.account, Sum.of(line), Sum::plus);
        }
        StringBuilder out = new StringBuilder();
        sums.forEach((kind, accounts) -> {
            out.append(header(kind.name().toLowerCase(Locale.ROOT)));
            accounts.forEach(
                    (account, sum) -> out.append(sum.text(names.getOrDefault(account, account))));
        });
        return out.toString();
    }

    /** Returns a table with one line per day and a total. */
    static String byDay(List<Line> lines) {
        StringBuilder out = new StringBuilder(header("day"));
        Sum total = new Sum(BigDecimal.ZERO, 0, 0);
        for (Line line : lines) {
            out.append(Sum.of(line).text(line.day.value()));
            total = total.plus(Sum.of(line));
        }
        return out.append(total.text("total")).toString();
    }

    private static String header(String first) {
        return String.format(
                Locale.ROOT, "%-36s %15s %12s %18s%n", first, "GiB-hours", "requests", "bytes out");
    }
}
