package io.cyxcloud.infra.command;

import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.IdentityEvent.UserCreated;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.usage.AccountKind;
import io.cyxcloud.events.usage.AccountUsage;
import io.cyxcloud.events.usage.Day;
import io.cyxcloud.events.usage.UsageEvent.DayClosed;
import io.cyxcloud.infra.OperatorException;
import io.cyxcloud.infra.broker.BrokerLink;
import io.cyxcloud.infra.roles.RootCredentials;
import io.cyxcloud.infra.usage.Statements;
import io.cyxcloud.infra.usage.core.Agreement;
import io.cyxcloud.infra.usage.core.ClosedDays;
import io.cyxcloud.infra.usage.core.Statement;
import java.io.IOException;
import java.io.PrintWriter;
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

/** What tenants used and nodes did. */
@Command(
        name = "usage",
        description = "Show what tenants used and nodes did in a month.",
        synopsisSubcommandLabel = "[COMMAND]",
        footer = {
            "Shows the days that 'usage close' has closed. A tenant is who owns buckets.",
            "Examples:",
            "  cyxcloud usage --month 2026-12",
            "  cyxcloud usage --tenant alice --csv",
            "  cyxcloud usage --node dc1-n1 --open"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class UsageCommand implements Callable<Integer> {
    private static final String ROOT = "root";

    /** Whose usage to show. */
    private static final class Account {
        @Option(names = "--tenant", paramLabel = "USER", description = "Only this user's, by day.")
        private @Nullable String tenant;

        @Option(names = "--node", paramLabel = "NODE", description = "Only this node's, by day.")
        private @Nullable String node;
    }

    @ArgGroup private @Nullable Account account;

    @Option(names = "--csv", description = "Comma-separated: a line a day and account.")
    private boolean csv;

    @Option(names = "--json", description = "The same, a JSON object a line.")
    private boolean json;

    @Option(
            names = "--month",
            paramLabel = "YYYY-MM",
            description = "In UTC. Default: the current one.")
    private @Nullable String month;

    @Option(
            names = "--open",
            description = "With the days that are not closed, up to now: reads the whole log.")
    private boolean open;

    @Mixin private BrokerOptions broker = new BrokerOptions();

    @Spec private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException, IOException {
        String prefix = monthPrefix();
        Predicate<Day> inMonth = day -> day.value().startsWith(prefix);
        KafkaAccess kafka = BrokerLink.access(broker.awaited("usage"));
        Statements all = new Statements(kafka);
        List<Statement> statements = new ArrayList<>(all.read(inMonth).statements());
        if (open) {
            statements.addAll(all.open(YearMonth.parse(prefix), System.currentTimeMillis()));
        }
        Map<String, String> names = userNames(kafka);
        List<UsageReport.Line> lines = UsageReport.lines(statements, wanted(names));
        print(text(lines, names));
        if (statements.isEmpty()) {
            spec.commandLine()
                    .getErr()
                    .println(
                            "no day of " + prefix + " is closed; --open counts those that are not");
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
            throw new OperatorException("'" + month + "' is no month: expected 2026-12", e);
        }
    }

    private Predicate<AccountUsage> wanted(Map<String, String> names) {
        if (account == null) {
            return _ -> true;
        }
        String node = account.node;
        if (node != null) {
            return usage -> usage.kind() == AccountKind.NODE && usage.account().equals(node);
        }
        String tenant = account.tenant;
        return usage ->
                usage.kind() == AccountKind.TENANT
                        && (usage.account().equals(tenant)
                                || names.getOrDefault(usage.account(), "").equals(tenant));
    }

    /** By owner id; also of users that are deleted. */
    private static Map<String, String> userNames(KafkaAccess kafka) {
        Map<String, String> names = new HashMap<>(Map.of(RootCredentials.OWNER_ID, ROOT));
        EventTail<IdentityEvent> tail =
                new EventTail<>(kafka, Topics.IDENTITY_EVENTS, EventTail.From.BEGINNING);
        try {
            tail.drain((_, _, event) -> {
                if (event instanceof UserCreated created) {
                    names.put(created.ownerId(), created.name());
                }
            });
        } finally {
            tail.closeIdle();
        }
        return names;
    }

    @Command(
            name = "close",
            description = "Make the statements of the days that are over.",
            footer = {
                "To be run once a day, an hour after midnight UTC or later. Reads the whole log.",
                "A day's requests are in the log for three days: later they are not counted."
            })
    int close(@Mixin BrokerOptions broker) throws InterruptedException, IOException {
        Statements statements = new Statements(BrokerLink.access(broker.awaited("usage")));
        long nowMs = System.currentTimeMillis();
        if (statements.due(nowMs).isEmpty()) {
            print("every day that is over is closed\n");
            return 0;
        }
        statements.closeDue(
                nowMs,
                closed ->
                        print(closed.day() + " closed: " + closed.lines().size() + " accounts\n"));
        return 0;
    }

    @Command(
            name = "verify",
            description = "Make a day's statement again, of what the log had then, and compare.",
            footer = "Exit code: 0 it is the same, 1 it is not.")
    int verify(
            @Parameters(paramLabel = "DAY", description = "Such as 2026-12-21.") String text,
            @Mixin BrokerOptions broker)
            throws InterruptedException, IOException {
        Day day = day(text);
        Statements statements = new Statements(BrokerLink.access(broker.awaited("usage")));
        ClosedDays closed = statements.read(day::equals);
        DayClosed end =
                closed.end(day).orElseThrow(() -> new OperatorException(day + " is not closed"));
        Agreement agreement =
                Agreement.of(closed.statements().getFirst(), statements.deriveAgain(end));
        print(agreement.text() + "\n");
        return agreement == Agreement.NONE ? 1 : 0;
    }

    /** A day as operators write it. */
    static Day day(String text) {
        try {
            return new Day(text);
        } catch (DateTimeException e) {
            throw new OperatorException("'" + text + "' is no day: expected 2026-12-21", e);
        }
    }

    private void print(String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.print(text);
        out.flush();
    }
}
