package io.cyxcloud.e2e.compatibility;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.backup.format.LogExport;
import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBucketOutcome;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDigest;
import io.cyxcloud.placement.api.query.MetadataQuery.FindIdentityOutcome;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObjectOutcomes;
import io.cyxcloud.placement.api.query.MetadataResponse.BucketOutcomeResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.DigestResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.IdentityOutcomeResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.ObjectOutcomesResponse;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.PartitionDigest;
import io.cyxcloud.placement.client.routing.Deadline;
import io.cyxcloud.placement.client.routing.HttpRoute;
import io.cyxcloud.placement.client.routing.RetryingQueryClient;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.sections.TlsSection;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.TestServer;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Creates a {@link Recording}. The build does not run it; {@code .ci/record} does. */
@SuppressWarnings("NullAway.Init") // the test sets the fields
class ClusterRecorder {
    private static final long ARCHIVE_BYTES_MAX = 1_500_000;

    private final Map<String, String> variables = new HashMap<>();
    private final Map<TopicPartition, List<LoggedRecord>> log = new HashMap<>();
    private final Map<TopicPartition, Map<Long, byte[]>> replies = new HashMap<>();
    private final Recording recording =
            new Recording(
                    System.currentTimeMillis(),
                    new TreeSet<>(),
                    new ArrayList<>(),
                    new ArrayList<>());

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @AutoClose private TestServer server;
    @AutoClose private RetryingQueryClient metadata;
    private CyxConfig config;
    private Exchange last;

    @Test
    void record() throws Exception {
        Path archive =
                Recording.DIRECTORY.resolve(
                        Objects.requireNonNull(System.getProperty("recording")) + Recording.SUFFIX);
        assertThat(archive).as("a release's recording is never replaced").doesNotExist();
        server = Recording.server(directory);
        Recording.start(
                server,
                "kafka.partitions=" + Recording.PARTITIONS,
                "metadata.lifecycleDay=1s",
                "ingest.packAfter=20s",
                "ingest.packEvery=5s");
        ConfigLoader loader = new ConfigLoader();
        server.local().configure(loader, PeerRole.OPERATOR);
        config = loader.load();
        metadata =
                new RetryingQueryClient(
                        new HttpRoute(
                                ProcessContext.instances(config), TlsSection.files(config.tls())));
        variables.put("endpoint", server.local().info().endpoint());
        String workload = Files.readString(Recording.DIRECTORY.resolve("workload.txt"));
        Assertions.assertAll(
                workload.replaceAll("\n +", " ")
                        .lines()
                        .filter(line -> line.matches("[^#].*"))
                        .map(line -> () -> run(line)));
        server.stop();
        recording.write(directory, archive);
        assertThat(Files.size(archive)).isLessThan(ARCHIVE_BYTES_MAX);
    }

    private void run(String template) throws Exception {
        TestServer.report(template);
        String line =
                Pattern.compile("\\$(\\w+)")
                        .matcher(template)
                        .replaceAll(name -> variables.get(name.group(1)));
        String[] words = line.split(" ", 3);
        String rest = line.substring(line.indexOf(' ') + 1);
        switch (words[0]) {
            case "set" -> variables.put(words[1], words[2]);
            case "encode" ->
                    variables.put(words[1], URLEncoder.encode(words[2], StandardCharsets.UTF_8));
            case "now" ->
                    variables.put(
                            words[1],
                            String.valueOf(Instant.ofEpochMilli(System.currentTimeMillis())));
            case "take" -> variables.put(words[1], field(words[2]));
            case "cyxcloud" -> server.output(rest.split(" "));
            case "job" -> awaitJob(rest);
            case "await" ->
                    await(
                            line,
                            () -> {
                                readLog();
                                return recording
                                        .commandTypes()
                                        .containsAll(List.of(rest.split(" ")));
                            });
            case "digest" -> digest();
            case "read" -> recording.reads().add(send(rest));
            default -> send(line);
        }
    }

    private Exchange send(String line) throws Exception {
        boolean hasStatus = Character.isDigit(line.charAt(0));
        last = Exchange.send(server, hasStatus ? line.substring(4) : line);
        assertThat(String.valueOf(last.status()))
                .as("%s: %s", line, last.body())
                .startsWith(hasStatus ? line.substring(0, 3) : "20");
        return last;
    }

    private String field(String suffix) throws Exception {
        return last.fields().entrySet().stream()
                .filter(field -> field.getKey().endsWith(suffix))
                .findFirst()
                .orElseThrow()
                .getValue()
                .getFirst();
    }

    private void awaitJob(String request) throws Exception {
        send(request);
        String show =
                "ADMIN /jobs/show?id=" + URLEncoder.encode(field("/id"), StandardCharsets.UTF_8);
        await(
                request,
                () -> !requireNonNull(send(show).fields().get("/state")).contains("RUNNING"));
        assertThat(last.fields().get("/state")).as(last.body()).containsExactly("FINISHED");
    }

    private static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .atMost(TestServer.WAIT_MAX)
                .pollInterval(Duration.ofSeconds(1))
                .pollDelay(Duration.ZERO)
                .until(condition);
    }

    /** Reads the new inputs, and fetches their replies while the server remembers them. */
    private void readLog() {
        try (var reader =
                new LogReader(
                        BrokerLink.access(config.kafka()), Map.of("auto.offset.reset", "none"))) {
            Map<TopicPartition, Long> offsets = new HashMap<>();
            Stream.of(AggregateKind.values())
                    .flatMap(kind -> kind.inputs().stream())
                    .flatMap(topic -> reader.partitions(topic).stream())
                    .forEach(at ->
                            offsets.put(
                                    at,
                                    log.containsKey(at) ? log.get(at).getLast().offset() + 1 : 0));
            reader.seek(offsets);
            reader.catchUp(record -> add(LogExport.logged(record)));
        }
    }

    private void add(LoggedRecord record) {
        var at = new TopicPartition(record.topic(), record.partition());
        log.computeIfAbsent(at, _ -> new ArrayList<>()).add(record);
        Object value = RecordedPartition.value(record);
        recording.commandTypes().add(value.getClass().getSimpleName());
        long offset = record.offset();
        Deadline deadline = Deadline.in(TestServer.WAIT_MAX);
        List<?> found =
                switch (value) {
                    case ObjectCommand command ->
                            metadata.query(
                                            new FindObjectOutcomes(
                                                    at.partition(),
                                                    List.of(offset),
                                                    List.of(command.commandId())),
                                            ObjectOutcomesResponse.class,
                                            deadline)
                                    .replies();
                    case BucketCommand command ->
                            List.of(
                                    metadata.query(
                                                    new FindBucketOutcome(
                                                            offset, command.commandId(), ""),
                                                    BucketOutcomeResponse.class,
                                                    deadline)
                                            .reply());
                    case IdentityCommand command ->
                            List.of(
                                    metadata.query(
                                                    new FindIdentityOutcome(
                                                            offset, command.commandId()),
                                                    IdentityOutcomeResponse.class,
                                                    deadline)
                                            .reply());
                    default -> List.of();
                };
        found.forEach(reply ->
                replies.computeIfAbsent(at, _ -> new TreeMap<>())
                        .put(offset, RecordedPartition.encode(reply)));
    }

    private void digest() throws InterruptedException {
        readLog();
        for (MetadataTable table : MetadataTable.values()) {
            String topic = table.input().name();
            for (TopicPartition at : List.copyOf(log.keySet())) {
                if (at.topic().equals(topic)) {
                    recording.partitions().add(digest(table, at));
                }
            }
        }
    }

    private RecordedPartition digest(MetadataTable table, TopicPartition at)
            throws InterruptedException {
        int number = at.partition();
        PartitionDigest live =
                metadata.query(
                                new FindDigest(table, number),
                                DigestResponse.class,
                                Deadline.in(TestServer.WAIT_MAX))
                        .digest();
        readLog();
        List<byte[]> inputs =
                live.positions().stream()
                        .flatMap(end ->
                                log
                                        .getOrDefault(
                                                new TopicPartition(end.topic(), number), List.of())
                                        .stream()
                                        .filter(record -> record.offset() <= end.offset()))
                        .map(RecordedPartition.INPUT::encode)
                        .toList();
        var replied =
                new TreeMap<>(replies.getOrDefault(at, Map.of()))
                        .headMap(live.positions().getFirst().offset(), true);
        var recorded =
                new RecordedPartition(
                        table, number, inputs, replied, live.digest().toHex(), new TreeMap<>());
        RecordedPartition replayed = recorded.replay(directory);
        recorded.rows().putAll(replayed.rows());
        recorded.requireSame(replayed);
        return recorded;
    }
}
