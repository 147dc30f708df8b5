package io.cyxcloud.cli.log;

import io.cyxcloud.admin.quarantine.QuarantineLog;
import io.cyxcloud.admin.quarantine.core.Quarantine;
import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.quarantine.QuarantineEvent.QuarantineAcknowledged;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.json.EventJson;
import io.cyxcloud.runtime.log.BrokerLink;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Lists, shows and acknowledges the foreign records that the cluster has skipped. */
@Command(
        name = "quarantine",
        description = "List or acknowledge foreign records in the event log.",
        footer = {
            "A foreign record is one that CyxCloud did not write. It has no effect and stays in its"
                    + " topic. 'cyxcloud status' reports it until it is acknowledged."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class QuarantineCommand implements Callable<Integer> {
    private static final Pattern POSITION = Pattern.compile("([^/]+)/([0-9]{1,9})/([0-9]{1,18})");

    @Spec private CommandSpec spec;
    @Mixin private BrokerOptions broker;

    @Parameters(
            arity = "0..1",
            paramLabel = "RECORD",
            description =
                    "Print the key, value and headers of this record (TOPIC/PARTITION/OFFSET) as JSON.")
    private @Nullable String selected;

    @Option(
            names = "--ack",
            description = "Acknowledge all quarantined records, which clears the alert.")
    private boolean acknowledges;

    @Option(names = "--all", description = "Also list acknowledged records.")
    private boolean all;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    private record Row(
            String topic, int partition, long offset, String reason, boolean acknowledged) {}

    private record Content(int sizeBytes, String text, String base64) {
        static @Nullable Content of(byte @Nullable [] bytes) {
            return bytes == null
                    ? null
                    : new Content(
                            bytes.length,
                            new String(bytes, StandardCharsets.UTF_8),
                            Base64.getEncoder().encodeToString(bytes));
        }
    }

    private record HeaderRow(String name, @Nullable Content value) {}

    private record Shown(
            String topic,
            int partition,
            long offset,
            long timestampMs,
            String reason,
            @Nullable Content key,
            @Nullable Content value,
            List<HeaderRow> headers) {}

    @Override
    public Integer call() throws InterruptedException {
        Terminal.requireAlone(spec, "--ack", "RECORD", "--json");
        if (acknowledges) {
            return acknowledge();
        }
        return selected == null ? list() : show(selected);
    }

    private int list() throws InterruptedException {
        KafkaAccess kafka = BrokerLink.access(broker.awaitKafka("quarantine"));
        // Two passes, so that memory does not grow with the number of records.
        try (QuarantineLog totals = new QuarantineLog(kafka);
                QuarantineLog runs = new QuarantineLog(kafka)) {
            long acknowledged = totals.read().acknowledgedCount();
            long skipped = all ? 0 : acknowledged;
            Quarantine state =
                    runs.read((run, before) -> {
                        for (long i = Math.max(0, skipped - before); i < run.recordCount(); i++) {
                            print(
                                    new Row(
                                            run.topic(),
                                            run.partition(),
                                            run.firstOffset() + i,
                                            run.reason(),
                                            before + i < acknowledged),
                                    json);
                        }
                    });
            if (!json && state.recordCount() == skipped) {
                out().println(all ? "No record was quarantined." : "No unacknowledged records.");
            }
        }
        out().flush();
        return 0;
    }

    private int show(String position) throws InterruptedException {
        Matcher parts = POSITION.matcher(position);
        if (!parts.matches()) {
            throw new OperatorException(position + ": expected TOPIC/PARTITION/OFFSET");
        }
        TopicPartition partition =
                new TopicPartition(parts.group(1), Integer.parseInt(parts.group(2)));
        long offset = Long.parseLong(parts.group(3));
        KafkaAccess kafka = BrokerLink.access(broker.awaitKafka("quarantine"));
        String reason =
                reason(kafka, partition, offset)
                        .orElseThrow(() ->
                                new OperatorException(
                                        position
                                                + " is not quarantined: see 'cyxcloud quarantine"
                                                + " --all'"));
        ConsumerRecord<byte[], byte[]> record =
                read(
                                kafka,
                                new TopicPartition(
                                        TopicPrefix.add(partition.topic()), partition.partition()),
                                offset)
                        .orElseThrow(() ->
                                new OperatorException(
                                        position + " is no longer in the log (" + reason + ")"));
        List<HeaderRow> headers = new ArrayList<>();
        record.headers()
                .forEach(header ->
                        headers.add(new HeaderRow(header.key(), Content.of(header.value()))));
        out().println(
                        EventJson.render(
                                new Shown(
                                        partition.topic(),
                                        record.partition(),
                                        offset,
                                        record.timestamp(),
                                        reason,
                                        Content.of(record.key()),
                                        Content.of(record.value()),
                                        headers)));
        out().flush();
        return 0;
    }

    private int acknowledge() throws InterruptedException {
        KafkaAccess kafka = BrokerLink.access(broker.awaitKafka("quarantine"));
        try (QuarantineLog quarantine = new QuarantineLog(kafka);
                EventLog log =
                        new EventLog(kafka, "cyxcloud-quarantine", EventLog.Limits.LOW_LATENCY)) {
            Quarantine state = quarantine.read();
            long count = state.recordCount() - state.acknowledgedCount();
            if (count > 0) {
                var _ =
                        QuarantineLog.append(log, new QuarantineAcknowledged(state.recordCount()))
                                .get();
            }
            out().printf("Acknowledged %s.%n", Plural.of(count, "quarantined record"));
            out().flush();
            return 0;
        } catch (ExecutionException e) {
            throw new OperatorException(
                    "Could not write the acknowledgement: " + e.getMessage(), e);
        }
    }

    private static Optional<String> reason(
            KafkaAccess kafka, TopicPartition partition, long offset) {
        List<String> reasons = new ArrayList<>();
        try (QuarantineLog quarantine = new QuarantineLog(kafka)) {
            var _ =
                    quarantine.read((run, _) -> {
                        if (new TopicPartition(run.topic(), run.partition()).equals(partition)
                                && run.firstOffset() <= offset
                                && offset <= run.lastOffset()) {
                            reasons.add(run.reason());
                        }
                    });
        }
        return reasons.stream().findFirst();
    }

    private static Optional<ConsumerRecord<byte[], byte[]>> read(
            KafkaAccess kafka, TopicPartition partition, long offset) {
        try (RecordCursor cursor = RecordCursor.committed(kafka)) {
            var _ = cursor.open(partition);
            return Optional.ofNullable(cursor.at(offset));
        }
    }

    private void print(Row row, boolean json) {
        out().println(
                        json
                                ? EventJson.render(row).toString()
                                : "%s/%d/%d  %s%s"
                                        .formatted(
                                                row.topic(),
                                                row.partition(),
                                                row.offset(),
                                                row.reason(),
                                                row.acknowledged() ? " (acknowledged)" : ""));
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
