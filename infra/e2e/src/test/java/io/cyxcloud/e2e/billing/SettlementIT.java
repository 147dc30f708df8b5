package io.cyxcloud.e2e.billing;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.billing.settlement.Settlement;
import io.cyxcloud.billing.settlement.SettlementLog;
import io.cyxcloud.billing.settlement.TestChain;
import io.cyxcloud.billing.settlement.core.Tariff;
import io.cyxcloud.billing.settlement.solana.SolanaLedger;
import io.cyxcloud.billing.usage.UsageStatements;
import io.cyxcloud.billing.usage.core.ClosedDays;
import io.cyxcloud.billing.usage.core.UsageStatement;
import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.e2e.support.WriterTimestamps;
import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.bucket.BucketEvent.BucketCreated;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.settlement.SettlementEvent.PayoutPlanned;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.usage.AccountKind;
import io.cyxcloud.events.usage.AccountUsage;
import io.cyxcloud.events.usage.Day;
import io.cyxcloud.events.usage.UsageEvent.DayClosed;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.testkit.cluster.SharedBroker;
import io.cyxcloud.testkit.cluster.TestBroker;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import software.sava.core.accounts.Signer;

/**
 * Closes two days exactly once, recomputes their statements, and pays one disk's day exactly once.
 */
@ExtendWith(SharedBroker.class)
class SettlementIT {
    /** The access log is retained for three days. */
    private static final Day FIRST = Day.of(System.currentTimeMillis()).plus(-2);

    private static final long HOUR_MS = 3_600_000;

    private static final UUID ID = new UUID(1, 1);

    private static final DiskId DISK = new DiskId("metered");

    /** One lamport per byte-hour. */
    private static final BigDecimal GIB_HOUR = BigDecimal.valueOf(1L << 30);

    @TempDir private Path directory;
    private final String wallet = signer().publicKey().toBase58();

    private final KafkaAccess kafka;
    private final Path clientConfig;

    SettlementIT(TestBroker broker) {
        this.kafka = broker.access();
        this.clientConfig = broker.clientConfigFile();
    }

    @Test
    void daysAreClosedAndPaidOnce() throws Exception {
        assertPaidOnce(closeDays(), DISK.value(), 10_000);
    }

    /**
     * Closes two days of a log without buckets and returns the first day's statement, in which a
     * disk has 10,000 byte-hours.
     */
    private UsageStatement closeDays() throws Exception {
        UsageStatements statements = new UsageStatements(kafka);
        long nowMs = FIRST.plus(2).beginMs() + 2 * HOUR_MS;
        try (Producer<byte[], byte[]> log =
                        new KafkaProducer<>(
                                kafka.with(Map.of()),
                                new ByteArraySerializer(),
                                new ByteArraySerializer());
                WriterTimestamps _ = new WriterTimestamps(kafka, Topics.ACCESS_LOG);
                WriterTimestamps _ = new WriterTimestamps(kafka, Topics.SHARD_EVENTS)) {
            write(log, Topics.BUCKET_EVENTS, 0, created());
            write(log, Topics.ACCESS_LOG, 1, request());
            write(log, Topics.SHARD_EVENTS, 14, stored(1));
            assertThat(statements.due(FIRST.plus(1).beginMs() + HOUR_MS / 2)).isEmpty();
            List<UsageStatement> closed =
                    statements.close(statements.due(nowMs).orElseThrow(), nowMs);
            assertThat(closed)
                    .containsExactly(
                            new UsageStatement(FIRST, List.of(tenant(), disk(10 * 1_000))),
                            new UsageStatement(FIRST.plus(1), List.of(disk(24 * 1_000))));
            assertThat(statements.due(nowMs)).isEmpty();
            // This record arrives after its day was closed.
            write(log, Topics.SHARD_EVENTS, 15, stored(2));
        }
        ClosedDays read = statements.read(_ -> true);
        assertThat(read.statements()).first().isEqualTo(statements.recompute(end(read, FIRST)));
        assertThat(read.statements())
                .last()
                .isEqualTo(statements.recompute(end(read, FIRST.plus(1))));
        return read.statements().getFirst();
    }

    /** Pays a day in several runs that share the log as their journal. */
    private void assertPaidOnce(UsageStatement statement, String disk, long byteHours)
            throws Exception {
        Path wallets = directory.resolve("wallets");
        Files.writeString(wallets, disk + " " + wallet + "\n");
        assertThat(settle(statement, wallets))
                .contains(wallet, "%,d lamports".formatted(byteHours), "not paid");
        TestChain chain = new TestChain(new Random(1), () -> {});
        for (int run = 1; run < 3; run++) {
            Tariff tariff = new Tariff(GIB_HOUR.multiply(BigDecimal.valueOf(run)), BigDecimal.ZERO);
            PayoutPlanned plan =
                    new PayoutPlanned(
                            statement.day(), tariff.batches(statement, Map.of(disk, wallet), 1), 0);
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
        assertThat(settle(statement, wallets)).contains("paid by").doesNotContain("not paid");
    }

    private static Signer signer() {
        return Signer.createFromPrivateKey(Signer.generatePrivateKeyBytes());
    }

    private String settle(UsageStatement statement, Path wallets) {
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
                        "--config",
                        clientConfig.toString());
        assertThat(status).as("%s", output).isZero();
        return output.toString();
    }

    private static DayClosed end(ClosedDays days, Day day) {
        return days.end(day).orElseThrow();
    }

    private static AccountUsage tenant() {
        return new AccountUsage(AccountKind.TENANT, "owner", 0, 1, 500);
    }

    private static AccountUsage disk(long byteHours) {
        return new AccountUsage(AccountKind.DISK, DISK.value(), byteHours, 0, 0);
    }

    private static BucketCreated created() {
        return new BucketCreated(
                new CommandId(ID),
                "metered",
                new BucketId(ID),
                "owner",
                "",
                0,
                false,
                RequestOrigin.UNKNOWN);
    }

    private static AccessRecord request() {
        return new AccessRecord(
                "", 0, 1, "GET", "", "metered", "", "", 200, "", false, 0, 500, "", "", "", false,
                "", 4, "", "");
    }

    private static ShardStored stored(int index) {
        ShardId shard = new ShardId(new ChunkId(new StreamId(ID), 0), index);
        return new ShardStored(shard, DISK, 1_000, Bytes.EMPTY, 0);
    }

    private static <T> void write(Producer<byte[], byte[]> log, Topic<T> topic, int hour, T event)
            throws Exception {
        long atMs = FIRST.beginMs() + hour * HOUR_MS;
        byte[] value = AvroCodec.forEvents(topic.valueType()).encode(event);
        byte[] key = Objects.requireNonNullElse(RecordKeys.ofSubject(event), new byte[0]);
        int partition = RecordKeys.partition(key, log.partitionsFor(topic.name()).size());
        log.send(
                        new ProducerRecord<>(
                                topic.name(),
                                partition,
                                atMs,
                                key,
                                value,
                                RecordMarker.of(topic.name(), value)))
                .get();
    }
}
