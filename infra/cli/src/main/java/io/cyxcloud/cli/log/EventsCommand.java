package io.cyxcloud.cli.log;

import io.cyxcloud.admin.HttpAdminClient;
import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.OutageWait;
import io.cyxcloud.admin.events.EventApi;
import io.cyxcloud.admin.events.EventSummary;
import io.cyxcloud.admin.events.PublicEvent;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.topic.ArchivedTopics;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.LogHistory;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.json.EventJson;
import io.cyxcloud.runtime.log.BrokerLink;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints the archive and the event log, one record per line, in order within each partition. */
@Command(name = "events", description = "Show who changed what, or the records of any topic.")
public final class EventsCommand implements Callable<Integer> {
    private static final String PREFIX = "cyx.";

    @Option(
            names = "--topic",
            paramLabel = "T",
            description =
                    "Topic to read, such as object-events. May be repeated. Default: changes to objects, buckets, users and the cluster; with --json, all topics except"
                            + " heartbeats, role-reports, checkpoints and access-log.")
    private List<String> topics = new ArrayList<>();

    @Option(
            names = "--from",
            description =
                    "Start position: ${COMPLETION-CANDIDATES}. Default: now with --follow,"
                            + " otherwise beginning.")
    private EventTail.@Nullable From from;

    @Option(names = "--follow", description = "Keep printing new events until Ctrl-C.")
    private boolean follow;

    @Option(
            names = "--no-archive",
            description =
                    "Read only the records that are still in Kafka. Needs no metadata instance.")
    private boolean noArchive;

    @Option(names = "--json", description = "Print the raw records as JSON lines.")
    private boolean json;

    @Mixin private AdminOptions admin = new AdminOptions();

    private final PrintStream out = System.out;

    private boolean hasHeader; // guarded by out

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Topic<?>> selected = selected();
        boolean needsSorting = isActivity() && !follow && !noArchive && from != EventTail.From.NOW;
        if (admin.remote().isPresent() || needsSorting) {
            printFromApi(selected.stream().map(Topic::baseName).toList());
            return 0;
        }
        CyxConfig config = admin.cluster().awaitCluster("events");
        EventTail.From start =
                from != null ? from : follow ? EventTail.From.NOW : EventTail.From.BEGINNING;
        try (LogHistory history = new LogHistory(config)) {
            KafkaAccess access = noArchive ? BrokerLink.access(config.kafka()) : history.kafka();
            if (follow) {
                follow(access, selected, start);
            } else {
                selected.forEach(topic -> drain(access, topic, start));
            }
        }
        return 0;
    }

    /** Prints events in time order. The API redacts them as the archive does. */
    private void printFromApi(List<String> names) throws IOException, InterruptedException {
        if (noArchive || (from != null && follow != (from == EventTail.From.NOW))) {
            throw new OperatorException(
                    "with an endpoint, events prints either all past events or, with --follow, new ones. For --no-archive and other uses of --from, select the cluster with --data or --config");
        }
        try (AdminClient client = admin.open("events")) {
            if (follow) {
                ((HttpAdminClient) client)
                        .follow(
                                EventApi.FOLLOW,
                                new EventApi.EventSubscription(
                                        names, null, null, null, null, isActivity()),
                                () -> {},
                                line -> {
                                    print(line);
                                    return !out.checkError();
                                });
                return;
            }
            String cursor = null;
            do {
                EventApi.EventPage page =
                        client.call(
                                EventApi.SEARCH,
                                new EventApi.EventQuery(
                                        names,
                                        null,
                                        null,
                                        null,
                                        null,
                                        0,
                                        null,
                                        true,
                                        cursor,
                                        isActivity()));
                page.events().forEach(this::print);
                cursor = page.cursor();
            } while (!out.checkError() && cursor != null);
        }
    }

    private boolean isActivity() {
        return topics.isEmpty() && !json;
    }

    private List<Topic<?>> selected() {
        List<Topic<?>> selected = new ArrayList<>();
        for (String name : topics) {
            String full =
                    name.contains(PREFIX) ? name.substring(name.indexOf(PREFIX)) : PREFIX + name;
            selected.add(
                    Topics.ALL.stream()
                            .filter(topic -> topic.baseName().equals(full))
                            .findFirst()
                            .orElseThrow(() -> unknownTopic(name)));
        }
        if (selected.isEmpty()) {
            Topics.ALL.stream()
                    .filter(topic -> !Topics.HIGH_VOLUME.contains(topic))
                    .filter(topic ->
                            json || EventSummary.ACTIVITY_TOPICS.contains(topic.baseName()))
                    .forEach(selected::add);
        }
        return selected;
    }

    private static OperatorException unknownTopic(String name) {
        return new OperatorException(
                "unknown topic "
                        + name
                        + "; available topics: "
                        + Topics.ALL.stream()
                                .map(topic -> topic.baseName().substring(PREFIX.length()))
                                .collect(Collectors.joining(", ")));
    }

    private static <T> EventTail<T> open(KafkaAccess access, Topic<T> topic, EventTail.From start) {
        EventTail<T> tail = new EventTail<>(access, topic, start).withApicurio();
        if (start == EventTail.From.BEGINNING
                && ArchivedTopics.ALL.contains(topic)
                && !tail.isAtOrigin()) {
            System.err.println(
                    "cyxcloud: the oldest records of %s are not shown: they %s"
                            .formatted(
                                    topic,
                                    access.archive() == null ? "have left Kafka" : "have expired"));
        }
        return tail;
    }

    private <T> void drain(KafkaAccess access, Topic<T> topic, EventTail.From start) {
        EventTail<T> tail = open(access, topic, start);
        tail.drainAndClose(printer(topic, () -> {}));
    }

    private void follow(KafkaAccess access, List<Topic<?>> selected, EventTail.From start)
            throws IOException, InterruptedException {
        CountDownLatch finished = new CountDownLatch(1);
        AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
        for (Topic<?> topic : selected) {
            Thread.ofPlatform()
                    .daemon()
                    .name("tail-" + topic)
                    .start(() -> {
                        try {
                            run(access, topic, start);
                        } catch (RuntimeException e) {
                            failure.compareAndSet(null, e);
                        } finally {
                            finished.countDown();
                        }
                    });
        }
        var outage = new OutageWait(System.err::println);
        var probed = new TopicPartition(selected.getFirst().name(), 0);
        try (RecordCursor probe = RecordCursor.committed(access)) {
            // Ends when stdout is closed or a tail fails. A tail does not notice an outage.
            while (!finished.await(5, TimeUnit.SECONDS)) {
                var _ = outage.attempt(() -> probe.open(probed));
            }
        }
        RuntimeException failed = failure.get();
        if (failed != null && !out.checkError()) {
            throw failed;
        }
    }

    private <T> void run(KafkaAccess access, Topic<T> topic, EventTail.From start) {
        EventTail<T> tail = open(access, topic, start);
        tail.run(
                printer(
                        topic,
                        () -> {
                            if (out.checkError()) {
                                tail.close();
                            }
                        }));
    }

    /** Printed in place of a record that cannot be decoded. */
    record Quarantined(String reason) {}

    private <T> EventTail.Sink<T> printer(Topic<T> topic, Runnable afterLine) {
        return new EventTail.Sink<>() {
            @Override
            public void accept(LogPosition position, long timestampMs, T value) {
                show(position, timestampMs, value, false);
            }

            @Override
            public void redacted(LogPosition position, long timestampMs, T value) {
                show(position, timestampMs, value, true);
            }

            private void show(LogPosition position, long timestampMs, T value, boolean redacted) {
                if (json) {
                    print(EventJson.line(topic, position, timestampMs, value, redacted));
                } else if (!isActivity() || EventSummary.isActivity(value)) {
                    PublicEvent.of(topic, position, timestampMs, () -> value, redacted)
                            .ifPresent(event -> print(event.line()));
                }
                afterLine.run();
            }

            @Override
            public void quarantined(LogPosition position, long timestampMs, String reason) {
                print(EventJson.line(topic, position, timestampMs, new Quarantined(reason)));
                afterLine.run();
            }
        };
    }

    private void print(String line) {
        synchronized (out) {
            if (!json && !hasHeader) {
                out.println(EventText.EVENT_HEADER);
                hasHeader = true;
            }
            out.println(
                    json ? Terminal.escapeControls(line) : EventText.event(EventText.parse(line)));
        }
    }
}
