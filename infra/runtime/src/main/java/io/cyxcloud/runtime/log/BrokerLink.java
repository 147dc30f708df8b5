package io.cyxcloud.runtime.log;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.events.value.RulesRange;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.StartupWatch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An admin connection to the brokers. Waits for them to start and creates the catalogue's topics.
 */
public final class BrokerLink implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerLink.class);
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration CREATE_TIMEOUT = Duration.ofSeconds(30);

    private final CyxConfig.Kafka config;
    private final Admin admin;
    private final StartupWatch startup;

    public BrokerLink(CyxConfig.Kafka config) {
        this(config, new StartupWatch(config.waitMax(), LOG::info));
    }

    /** Creates a link that waits and reports progress through {@code startup}. */
    public BrokerLink(CyxConfig.Kafka config, StartupWatch startup) {
        this.config = config;
        this.startup = startup;
        BrokerSecurity.requireFiles(config);
        this.admin =
                Admin.create(
                        access(config)
                                .with(
                                        Map.of(
                                                "client.id",
                                                "cyxcloud-admin",
                                                "reconnect.backoff.max.ms",
                                                500)));
    }

    /** Returns the connection settings for event log clients. */
    public static KafkaAccess access(CyxConfig.Kafka config) {
        TopicPrefix.install(config.topicPrefix());
        return new KafkaAccess(config.bootstrapServers(), config.properties());
    }

    /** Waits up to {@code kafka.waitMax} for a broker to respond. */
    public void awaitBroker() throws InterruptedException {
        await(
                "no broker responds at " + config.bootstrapServers() + BrokerSecurity.hint(config),
                () -> names() != null);
    }

    /** Waits until {@code count} brokers are registered, up to {@code kafka.waitMax} for each. */
    private void awaitBrokers(int count) throws InterruptedException {
        startup.await(() -> {
            int registered = 0;
            try {
                registered = brokers();
            } catch (ExecutionException | TimeoutException e) {
                LOG.debug("the brokers cannot be listed", e);
                BrokerSecurity.requireCompatible(config, e);
            }
            return registered >= count
                    ? Optional.empty()
                    : Optional.of(
                            "fewer than %s at %s: %d registered"
                                    .formatted(
                                            Plural.of(count, "broker"),
                                            config.bootstrapServers(),
                                            registered));
        });
    }

    /** Waits up to {@code kafka.waitMax} until all topics of the catalogue exist. */
    public void awaitTopics() throws InterruptedException {
        await(
                "a recovery of the log has not finished at %s (if it was interrupted, %s)"
                        .formatted(config.bootstrapServers(), TopicDefinition.RETRY_IMPORT_ADVICE),
                () -> !names().contains(TopicPrefix.add(TopicDefinition.IMPORT_UNFINISHED)));
        await(
                "topics are missing at "
                        + config.bootstrapServers()
                        + " (run 'cyxcloud topics create')",
                () -> missing().isEmpty());
    }

    /**
     * Creates the missing topics and returns their sorted names once they accept records. Before
     * creating any, waits up to {@code kafka.waitMax} for as many brokers as there are replicas.
     */
    public List<String> createTopics() throws InterruptedException {
        Set<String> created = new TreeSet<>();
        await(
                "the topics cannot be created at " + config.bootstrapServers(),
                () -> tryCreate(created));
        var _ = PartitionLeaders.awaitEndOffsets(admin, created, startup);
        return List.copyOf(created);
    }

    /** Returns false when the attempt should be repeated. Adds to {@code created} beforehand. */
    private boolean tryCreate(Set<String> created) throws InterruptedException, TimeoutException {
        try {

            Set<String> missing = missing();
            if (!missing.isEmpty()) {
                awaitBrokers(config.replicationFactor());
            }

            List<NewTopic> newTopics =
                    Topics.ALL.stream()
                            .filter(topic -> missing.contains(topic.name()))
                            .map(topic -> TopicDefinition.of(topic, config))
                            .toList();
            int newest = RulesRange.SUPPORTED.newest();
            if (missing.size() == Topics.ALL.size() && newest > RulesRange.FIRST) {
                // The controller confirms that the log is new: an outdated list must not finalize
                // one.
                var check = new CreateTopicsOptions().validateOnly(true);
                AdminFutures.get(admin.createTopics(newTopics, check).all());
                new ClusterRules(admin).write(RulesRange.of(newest), config);
            }
            created.addAll(missing); // a request that times out may still succeed
            admin.createTopics(newTopics)
                    .all()
                    .get(CREATE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException e) {
            if (isTransient(e)) {
                return false;
            }
            throw failure(e);
        } catch (LogUnavailableException e) {
            if (e.getCause() instanceof ExecutionException failed && !isTransient(failed)) {
                throw e;
            }
            return false;
        }
    }

    /** A topic that exists was created by a concurrent or an earlier attempt. */
    private static boolean isTransient(ExecutionException failure) {
        return failure.getCause() instanceof RetriableException
                || failure.getCause() instanceof TopicExistsException;
    }

    /** Returns the partition count of each catalogue topic, or 0 if the topic does not exist. */
    public Map<Topic<?>, Integer> partitionCounts() throws InterruptedException {
        try {
            Set<String> present = names();
            List<String> ours =
                    Topics.ALL.stream().map(Topic::name).filter(present::contains).toList();
            var described =
                    admin.describeTopics(ours)
                            .allTopicNames()
                            .get(CREATE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return Topics.ALL.stream()
                    .collect(
                            Collectors.toMap(
                                    topic -> topic,
                                    topic ->
                                            described.containsKey(topic.name())
                                                    ? described
                                                            .get(topic.name())
                                                            .partitions()
                                                            .size()
                                                    : 0));
        } catch (ExecutionException | TimeoutException e) {
            throw failure(e);
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ofSeconds(1));
    }

    private Set<String> missing()
            throws InterruptedException, ExecutionException, TimeoutException {
        Set<String> missing =
                Topics.ALL.stream().map(Topic::name).collect(Collectors.toCollection(TreeSet::new));
        missing.removeAll(names());
        return missing;
    }

    private int brokers() throws InterruptedException, ExecutionException, TimeoutException {
        return admin.describeCluster()
                .nodes()
                .get(ATTEMPT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .size();
    }

    /** Lists the topics, and thereby adopts the log's rules, or refuses the log. */
    private Set<String> names() throws InterruptedException, ExecutionException, TimeoutException {
        Set<String> names =
                admin.listTopics().names().get(ATTEMPT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        if (!names.contains(TopicPrefix.add(TopicDefinition.IMPORT_UNFINISHED))) {
            ClusterRules.in(names).ifPresent(ClusterRules::adopt);
        }
        return names;
    }

    private interface Condition {
        boolean isMet() throws InterruptedException, ExecutionException, TimeoutException;
    }

    private void await(String waitingMessage, Condition condition) throws InterruptedException {
        startup.await(() -> {
            try {
                if (condition.isMet()) {
                    return Optional.empty();
                }
            } catch (ExecutionException | TimeoutException e) {
                LOG.debug("{}", waitingMessage, e);
                BrokerSecurity.requireCompatible(config, e);
            }
            return Optional.of(waitingMessage);
        });
    }

    private OperatorException failure(Exception e) {
        Throwable cause = e instanceof ExecutionException ? e.getCause() : e;
        return new OperatorException(
                config.bootstrapServers()
                        + ": "
                        + (cause == null || cause.getMessage() == null
                                ? "the request timed out"
                                : cause.getMessage()),
                e);
    }
}
