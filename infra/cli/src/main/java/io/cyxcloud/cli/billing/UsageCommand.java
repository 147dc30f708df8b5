package io.cyxcloud.cli.billing;

import io.cyxcloud.billing.usage.UsageLog;
import io.cyxcloud.billing.usage.UsageStatements;
import io.cyxcloud.billing.usage.core.ClosedDays;
import io.cyxcloud.billing.usage.core.DayRange;
import io.cyxcloud.billing.usage.core.StatementMatch;
import io.cyxcloud.billing.usage.core.UsageStatement;
import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.disk.DiskEvent.DiskJoined;
import io.cyxcloud.events.identity.IdentityEvent.UserCreated;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.usage.AccountKind;
import io.cyxcloud.events.usage.AccountUsage;
import io.cyxcloud.events.usage.Day;
import io.cyxcloud.events.usage.UsageEvent.DayClosed;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.runtime.context.LogHistory;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.pki.RootCredentials;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Reports the monthly usage of tenants and disks. */
@Command(
        name = "usage",
        description = "Show the monthly usage of tenants and disks.",
        synopsisSubcommandLabel = "[COMMAND]",
        footer = {
            "Includes only the days closed by 'usage close'. Each account is a tenant, and root's includes its members.",
            "Examples:",
            "  cyxcloud usage --month 2026-12",
            "  cyxcloud usage --tenant alice --csv",
            "  cyxcloud usage --disk dc1-n1 --open"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class UsageCommand implements Callable<Integer> {
    private static final String ROOT = "root";

    /** Options that restrict the report to one account. */
    private static final class AccountFilter {
        @Option(
                names = "--tenant",
                paramLabel = "USER",
                description = "Show only this tenant's usage, by day.")
        private @Nullable String tenant;

        @Option(
                names = "--disk",
                paramLabel = "DISK",
                description = "Show only this disk's usage, by day.")
        private @Nullable String disk;
    }

    @ArgGroup private @Nullable AccountFilter account;

    @Option(names = "--csv", description = "Print CSV, one line per day and account.")
    private boolean csv;

    @Option(names = "--json", description = "Print one JSON object per day and account.")
    private boolean json;

    @Option(
            names = "--month",
            paramLabel = "YYYY-MM",
            description = "Month to show, in UTC. Default: the current month.")
    private @Nullable String month;

    @Option(
            names = "--open",
            description = "Include days that are not yet closed. This reads the whole log.")
    private boolean open;

    @Mixin private BrokerOptions broker = new BrokerOptions();

    @Spec private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException, IOException {
        String prefix = monthPrefix();
        try (LogHistory history = broker.awaitHistory("usage")) {
            return report(history.kafka(), prefix);
        }
    }

    private int report(KafkaAccess kafka, String prefix) throws IOException {
        Predicate<Day> inMonth = day -> day.value().startsWith(prefix);
        UsageStatements all = new UsageStatements(kafka);
        ClosedDays closed = all.read(inMonth);
        List<UsageStatement> statements = new ArrayList<>(closed.statements());
        if (open) {
            statements.addAll(all.provisional(YearMonth.parse(prefix), System.currentTimeMillis()));
        }
        List<UserCreated> users =
                new UsageLog(kafka).readAll(Topics.IDENTITY_EVENTS, UserCreated.class);
        Map<String, String> names = new HashMap<>(Map.of(RootCredentials.OWNER_ID, ROOT));
        users.forEach(user -> names.put(user.ownerId(), user.name()));
        List<UsageReport.Line> lines = UsageReport.lines(statements, filter(names));
        if (lines.isEmpty() && account != null) {
            if (account.disk != null) {
                requireDisk(kafka, account.disk);
            } else if (account.tenant != null) {
                requireTenant(users, account.tenant);
            }
        }
        Terminal.write(spec, text(lines, names));
        List<Day> missing = all.missing(closed, YearMonth.parse(prefix));
        if (!missing.isEmpty()) {
            throw new OperatorException(
                    "the totals lack the days %s, whose statements are lost, or whose events expired before 'usage close' ran"
                            .formatted(missing));
        }
        if (statements.isEmpty()) {
            spec.commandLine()
                    .getErr()
                    .println("no day of " + prefix + " is closed; use --open to include open days");
        }
        return 0;
    }

    private String text(List<UsageReport.Line> lines, Map<String, String> names) {
        if (csv) {
            return UsageReport.csv(lines);
        }
        if (json) {
            return UsageReport.json(lines);
        }
        return account == null ? UsageReport.byAccount(lines, names) : UsageReport.byDay(lines);
    }

    private String monthPrefix() {
        try {
            return (month == null ? YearMonth.now(ZoneOffset.UTC) : YearMonth.parse(month))
                    .toString();
        } catch (DateTimeException e) {
            throw new OperatorException("invalid month '" + month + "': expected 2026-12", e);
        }
    }

    private Predicate<AccountUsage> filter(Map<String, String> names) {
        if (account == null) {
            return _ -> true;
        }
        String disk = account.disk;
        if (disk != null) {
            return usage -> usage.kind() == AccountKind.DISK && usage.account().equals(disk);
        }
        String tenant = account.tenant;
        return usage ->
                usage.kind() == AccountKind.TENANT
                        && (usage.account().equals(tenant)
                                || names.getOrDefault(usage.account(), "").equals(tenant));
    }

    /** Accepts deleted tenants too. */
    private static void requireTenant(List<UserCreated> users, String name) {
        if (name.equals(ROOT) || name.equals(RootCredentials.OWNER_ID)) {
            return;
        }
        List<UserCreated> named =
                users.stream()
                        .filter(user -> user.name().equals(name) || user.ownerId().equals(name))
                        .toList();
        if (named.isEmpty()) {
            throw new OperatorException(
                    "there is no tenant " + name + "; 'cyxcloud user' lists the users");
        }
        if (named.stream().noneMatch(UserCreated::tenant)) {
            throw new OperatorException(
                    name
                            + " is a member of root's account, and has no usage of its own; use --tenant root");
        }
    }

    /** Accepts removed disks too. */
    private static void requireDisk(KafkaAccess kafka, String name) {
        if (new UsageLog(kafka)
                .readAll(Topics.DISK_EVENTS, DiskJoined.class).stream()
                        .noneMatch(joined -> joined.disk().value().equals(name))) {
            throw new OperatorException(
                    "there is no disk " + name + "; 'cyxcloud machine --disks' lists the disks");
        }
    }

    @Command(
            name = "close",
            description = "Create the usage statements for all completed days.",
            footer = {
                "Run it once a day, at 01:00 UTC or later. It reads the whole log.",
                "Requests stay in the log for three days. They are not counted if their day is"
                        + " closed later than that."
            })
    int close(@Mixin BrokerOptions broker) throws InterruptedException, IOException {
        try (LogHistory history = broker.awaitHistory("usage")) {
            return closeDue(new UsageStatements(history.kafka()));
        }
    }

    private int closeDue(UsageStatements statements) throws IOException {
        long nowMs = System.currentTimeMillis();
        DayRange expired = statements.expired().orElse(null);
        if (expired == null && statements.due(nowMs).isEmpty()) {
            Terminal.write(spec, "all completed days are already closed\n");
            return 0;
        }
        statements.closeDue(
                nowMs,
                closed ->
                        Terminal.write(
                                spec,
                                closed.day()
                                        + " closed: "
                                        + Plural.of(closed.lines().size(), "account")
                                        + "\n"));
        if (expired != null) {
            throw new OperatorException(
                    ("the days from %s to %s cannot be closed, because their events have expired."
                                    + " Close each day sooner, or raise log.archiveRetention")
                            .formatted(expired.first(), Day.of(expired.endMs() - 1)));
        }
        return 0;
    }

    @Command(
            name = "verify",
            description =
                    "Recompute a day's statement from the log and compare it with the stored one.",
            footer = "Exit code: 0 if the statements match, 1 otherwise.")
    int verify(
            @Parameters(paramLabel = "DAY", description = "Day to verify, such as 2026-12-21.")
                    String text,
            @Mixin BrokerOptions broker)
            throws InterruptedException, IOException {
        Day day = day(text);
        try (LogHistory history = broker.awaitHistory("usage")) {
            return compare(new UsageStatements(history.kafka()), day);
        }
    }

    private int compare(UsageStatements statements, Day day) throws IOException {
        ClosedDays closed = statements.read(day::equals);
        DayClosed end =
                closed.end(day).orElseThrow(() -> new OperatorException(day + " is not closed"));
        StatementMatch agreement =
                StatementMatch.of(closed.statements().getFirst(), statements.recompute(end));
        Terminal.write(spec, agreement.text() + "\n");
        return agreement == StatementMatch.NONE ? 1 : 0;
    }

    /** Parses a day given on the command line. */
    static Day day(String text) {
        try {
            return new Day(text);
        } catch (DateTimeException e) {
            throw new OperatorException("invalid day '" + text + "': expected 2026-12-21", e);
        }
    }
}
