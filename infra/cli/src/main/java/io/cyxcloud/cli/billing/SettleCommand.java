package io.cyxcloud.cli.billing;

import io.cyxcloud.billing.settlement.Settlement;
import io.cyxcloud.billing.settlement.SettlementLog;
import io.cyxcloud.billing.settlement.core.Payout;
import io.cyxcloud.billing.settlement.core.Tariff;
import io.cyxcloud.billing.settlement.solana.HttpRpc;
import io.cyxcloud.billing.settlement.solana.SolanaLedger;
import io.cyxcloud.billing.usage.UsageStatements;
import io.cyxcloud.billing.usage.core.UsageStatement;
import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.settlement.SettlementEvent.PayoutPlanned;
import io.cyxcloud.events.settlement.Transfer;
import io.cyxcloud.events.usage.AccountKind;
import io.cyxcloud.events.usage.Day;
import io.cyxcloud.runtime.context.LogHistory;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.json.EventJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import software.sava.core.accounts.PublicKey;
import software.sava.core.accounts.Signer;

/** Pays disk operators for one day of usage. */
@Command(
        name = "settle",
        description = "Pay disk operators for a closed day.",
        footer = {
            "Without --rpc, only prints the amounts that would be paid.",
            "A day is never paid twice. If a run is interrupted, run it again: it resumes with the"
                    + " original amounts.",
            "The --wallets file has one line per disk: 'DISK ADDRESS', or 'DISK -' for a disk that"
                    + " is not paid.",
            "Examples:",
            "  cyxcloud settle 2026-12-20 --wallets wallets --gib-hour 13 --gib-out 5000",
            "  ... --rpc https://solana.example.org --key payer.json"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class SettleCommand implements Callable<Integer> {
    private static final String NO_WALLET = "-";
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** Options that are required to make payments. */
    private static final class PaymentOptions {
        @Option(
                names = "--rpc",
                required = true,
                paramLabel = "URL",
                description = "Solana RPC endpoint. Payments are made only if this is set.")
        private URI rpc;

        @Option(
                names = "--key",
                required = true,
                paramLabel = "FILE",
                description = "The payer's key pair, in the format of the Solana CLI.")
        private Path key;
    }

    @Parameters(paramLabel = "DAY", description = "Day to settle, such as 2026-12-20.")
    private String day;

    @Option(
            names = "--wallets",
            required = true,
            paramLabel = "FILE",
            description = "File that maps disks to wallet addresses.")
    private Path wallets;

    @Option(
            names = "--gib-hour",
            required = true,
            paramLabel = "LAMPORTS",
            description = "Price per GiB stored for one hour.")
    private BigDecimal gibHour;

    @Option(
            names = "--gib-out",
            defaultValue = "0",
            paramLabel = "LAMPORTS",
            description = "Price per GiB read by gateways (default: ${DEFAULT-VALUE}).")
    private BigDecimal gibOut;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @ArgGroup(exclusive = false)
    private @Nullable PaymentOptions payment;

    @Mixin private BrokerOptions broker = new BrokerOptions();

    @Spec private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException, IOException {
        Day settledDay = UsageCommand.day(day);
        try (LogHistory history = broker.awaitHistory("settle")) {
            return settle(history.kafka(), settledDay);
        }
    }

    private int settle(KafkaAccess kafka, Day settledDay) throws InterruptedException, IOException {
        UsageStatement statement =
                new UsageStatements(kafka)
                        .read(settledDay::equals).statements().stream()
                                .findFirst()
                                .orElseThrow(() ->
                                        new OperatorException(
                                                settledDay
                                                        + " is not closed: run 'cyxcloud usage"
                                                        + " close'. Only completed days since the cluster's first can be closed"));
        PayoutPlanned proposed =
                new PayoutPlanned(
                        settledDay,
                        new Tariff(gibHour, gibOut)
                                .batches(statement, wallets(statement), SolanaLedger.TRANSFERS_MAX),
                        System.currentTimeMillis());
        try (SettlementLog log = new SettlementLog(kafka)) {
            show(payment == null ? preview(log, proposed) : pay(log, proposed, payment));
        }
        return 0;
    }

    private static Payout preview(SettlementLog log, PayoutPlanned proposed) {
        Payout payout = new Payout(proposed.day());
        log.read(payout::apply);
        payout.apply(proposed); // No effect if the log already has a plan.
        return payout;
    }

    private static Payout pay(SettlementLog log, PayoutPlanned proposed, PaymentOptions payment)
            throws InterruptedException, IOException {
        Signer payer = payer(payment.key);
        try (HttpRpc rpc = new HttpRpc(payment.rpc)) {
            return new Settlement(
                            log,
                            new SolanaLedger(rpc, payer, POLL_INTERVAL),
                            InstantSource.system())
                    .pay(proposed);
        }
    }

    private static Signer payer(Path file) throws IOException {
        try {
            int[] numbers = Json.MAPPER.readValue(file.toFile(), int[].class);
            byte[] pair = new byte[numbers.length];
            for (int i = 0; i < pair.length; i++) {
                pair[i] = (byte) numbers[i];
            }
            return Signer.createFromKeyPair(pair);
        } catch (IOException | RuntimeException e) {
            throw new OperatorException(
                    file + " is not a key pair: expected an array of 64 numbers", e);
        }
    }

    /** Reads the wallets file and checks that it covers every disk in the statement. */
    private Map<String, String> wallets(UsageStatement statement) throws IOException {
        Map<String, String> known = new HashMap<>();
        for (String line : Files.readAllLines(wallets)) {
            if (line.isBlank()) {
                continue;
            }
            String[] words = line.strip().split("\\s+", -1);
            if (words.length != 2) {
                throw new OperatorException(
                        wallets + ": '" + line + "': expected a disk and its operator's address");
            }
            known.put(words[0], words[1].equals(NO_WALLET) ? NO_WALLET : address(words[1]));
        }
        List<String> unknown =
                statement.lines().stream()
                        .filter(line ->
                                line.kind() == AccountKind.DISK
                                        && !known.containsKey(line.account()))
                        .map(line -> line.account())
                        .toList();
        if (!unknown.isEmpty()) {
            throw new OperatorException(
                    wallets + " has no wallet for " + String.join(", ", unknown));
        }
        known.values().removeIf(NO_WALLET::equals);
        return known;
    }

    private String address(String text) {
        try {
            if (PublicKey.fromBase58Encoded(text).toBase58().equals(text)) {
                return text;
            }
        } catch (RuntimeException e) {
            throw new OperatorException(wallets + ": '" + text + "' is not a valid address", e);
        }
        throw new OperatorException(wallets + ": '" + text + "' is not a valid address");
    }

    /** The amount due to one wallet. The payment is null until it has been made. */
    private record WalletPayout(String wallet, long lamports, @Nullable String payment) {}

    private void show(Payout payout) {
        PrintWriter out = spec.commandLine().getOut();
        List<WalletPayout> shares = new ArrayList<>();
        List<List<Transfer>> batches = payout.plan().orElseThrow().batches();
        for (int batch = 0; batch < batches.size(); batch++) {
            String payment = payout.settled().get(batch);
            for (Transfer transfer : batches.get(batch)) {
                shares.add(new WalletPayout(transfer.wallet(), transfer.amount(), payment));
            }
        }
        if (json) {
            out.print(EventJson.lines(shares));
        } else if (shares.isEmpty()) {
            out.println("no payments are due");
        } else {
            shares.forEach(share -> out.println(text(share)));
        }
        out.flush();
    }

    private static String text(WalletPayout share) {
        return String.format(
                Locale.ROOT,
                "%-44s %,18d lamports  %s",
                share.wallet(),
                share.lamports(),
                share.payment() == null ? "not paid" : "paid by " + share.payment());
    }
}
