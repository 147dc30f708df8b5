package io.cyxcloud.billing.settlement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.billing.settlement.SettlementTest.JournalView;
import io.cyxcloud.billing.settlement.solana.HttpRpc;
import io.cyxcloud.billing.settlement.solana.SolanaLedger;
import io.cyxcloud.events.settlement.SettlementEvent;
import io.cyxcloud.events.settlement.SettlementEvent.PayoutPlanned;
import io.cyxcloud.events.settlement.Transfer;
import io.cyxcloud.events.usage.Day;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import software.sava.core.accounts.Signer;

/** Runs payments on Solana's virtual machine, which {@code -Psolana} downloads with npm. */
@EnabledIfSystemProperty(
        named = "litesvm.home",
        matches = ".+",
        disabledReason = "it downloads 46 MB and needs Node.js 26: .ci/long settlement")
class SolanaVmIT {
    private static final String MACHINE = "litesvm@1.6.0";

    /** An account needs at least 890,880 lamports to be created. */
    private static final long AMOUNT = 1_000_000;

    private static Process machine;
    private static HttpRpc rpc;

    private final Signer payer = Signer.createFromPrivateKey(Signer.generatePrivateKeyBytes());
    private final List<SettlementEvent> events = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        Path home = Files.createDirectories(Path.of(System.getProperty("litesvm.home")));
        Path log = home.resolve("npm.log");
        int installed =
                new ProcessBuilder("npm", "install", "--prefix", home.toString(), MACHINE)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start()
                        .waitFor();
        assertThat(installed).as("see %s", log).isZero();
        try (var script = SolanaVmIT.class.getResourceAsStream("svm.js")) {
            Files.write(home.resolve("svm.js"), script.readAllBytes());
        }
        machine =
                new ProcessBuilder("node", "svm.js")
                        .directory(home.toFile())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        BufferedReader output = machine.inputReader(StandardCharsets.UTF_8);
        rpc = new HttpRpc(URI.create("http://127.0.0.1:" + output.readLine()));
    }

    @AfterAll
    static void stop() {
        rpc.close();
        machine.destroy();
    }

    @Test
    void paysEachWalletOnce() throws Exception {
        List<List<Transfer>> batches = List.of(transfers(SolanaLedger.TRANSFERS_MAX), transfers(2));
        long owed = AMOUNT * (SolanaLedger.TRANSFERS_MAX + 2);
        rpc.call("requestAirdrop", List.of(payer.publicKey().toBase58(), 10 * owed));
        for (int run = 0; run < 2; run++) {
            for (String day : List.of("2026-12-20", "2026-12-21")) {
                assertThat(pay(new PayoutPlanned(new Day(day), batches, 0))).hasSize(2);
            }
        }
        for (List<Transfer> batch : batches) {
            for (Transfer transfer : batch) {
                assertThat(balance(transfer.wallet())).isEqualTo(2 * AMOUNT);
            }
        }
    }

    @Test
    void unfundedPayerFailsWithReason() throws Exception {
        List<Transfer> transfers = transfers(1);
        PayoutPlanned plan = new PayoutPlanned(new Day("2026-12-20"), List.of(transfers), 0);
        assertThatThrownBy(() -> pay(plan))
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining("AccountNotFound");
        assertThat(balance(transfers.getFirst().wallet())).isZero();
    }

    private Map<Integer, String> pay(PayoutPlanned plan) throws InterruptedException {
        SettlementJournal journal = new JournalView(events, () -> {});
        SolanaLedger ledger = new SolanaLedger(rpc, payer, Duration.ZERO);
        return new Settlement(journal, ledger, InstantSource.system()).pay(plan).settled();
    }

    private static long balance(String wallet) throws IOException, InterruptedException {
        return rpc.call("getBalance", List.of(wallet)).path("value").asLong();
    }

    private static List<Transfer> transfers(int count) {
        List<Transfer> transfers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Signer operator = Signer.createFromPrivateKey(Signer.generatePrivateKeyBytes());
            transfers.add(new Transfer(operator.publicKey().toBase58(), AMOUNT));
        }
        return transfers;
    }
}
