package io.cyxcloud.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.billing.settlement.Settlement;
import io.cyxcloud.billing.settlement.SettlementLog;
import io.cyxcloud.billing.settlement.TestChain;
import io.cyxcloud.billing.settlement.core.Tariff;
import io.cyxcloud.billing.settlement.solana.SolanaLedger;
import io.cyxcloud.billing.usage.core.UsageStatement;
import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.settlement.SettlementEvent.PayoutPlanned;

import picocli.CommandLine;

import software.sava.core.accounts.Signer;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Random;

/**
 * Checks that one node's closed day is paid exactly once when several runs share the log as their
 * journal.
 */
public final class SettlementScenario {
    /** One lamport per byte-hour. */
    private static final BigDecimal GIB_HOUR = BigDecimal.valueOf(1L << 30);

    private final KafkaAccess kafka;
    private final UsageStatement statement;
    private final Path wallets;
    private final String wallet = signer().publicKey().toBase58();

    public SettlementScenario(KafkaAccess kafka, UsageStatement statement, Path directory) {
        this.kafka = kafka;
        this.statement = statement;
        this.wallets = directory.resolve("wallets");
    }

    /**
     * Runs the scenario.
     *
     * @param node a node in the statement
     * @param byteHours the node's byte-hours
     */
    public void run(String node, long byteHours) throws Exception {
        Files.writeString(wallets, node + " " + wallet + "\n");
        assertThat(settle()).contains(wallet, "%,d lamports".formatted(byteHours), "not paid");
        TestChain chain = new TestChain(new Random(1), () -> {});
        for (int run = 1; run < 3; run++) {
            Tariff tariff = new Tariff(GIB_HOUR.multiply(BigDecimal.valueOf(run)), BigDecimal.ZERO);
            PayoutPlanned plan =
                    new PayoutPlanned(
                            statement.day(), tariff.batches(statement, Map.of(node, wallet), 1), 0);
            try (SettlementLog log = new SettlementLog(kafka)) {
                var _ =
                        new Settlement(
                                        log,
                                        new SolanaLedger(chain, signer(), Duration.ZERO),
                                        InstantSource.system())
                                .pay(plan);
            }
            assertThat(chain.balances).isEqualTo(Map.of(wallet, byteHours));
        }
        assertThat(settle()).contains("paid by").doesNotContain("not paid");
    }

    private static Signer signer() {
        return Signer.createFromPrivateKey(Signer.generatePrivateKeyBytes());
    }

    private String settle() {
        StringWriter output = new StringWriter();
        CommandLine line = CyxCloud.commandLine();
        line.setOut(new PrintWriter(output, true));
        line.setErr(new PrintWriter(output, true));
        int status =
                line.execute(
                        "settle",
                        statement.day().value(),
                        "--wallets",
                        wallets.toString(),
                        "--gib-hour",
                        GIB_HOUR.toPlainString(),
                        "--bootstrap",
                        kafka.bootstrapServers());
        assertThat(status).as("%s", output).isZero();
        return output.toString();
    }
}
