package io.cyxcloud.kafka.broker;

import static java.util.Objects.requireNonNull;

import java.util.stream.IntStream;
import org.apache.kafka.image.TopicImage;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.controller.ControllerRequestContext;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;

/**
 * Amends two kinds of request before a replica's controller decides them. Thread-safe.
 *
 * <ul>
 *   <li>A new partition is placed on the voters. The replication factors of Kafka's own topics and of
 *       Kafka Streams are fixed at startup, and cannot follow a cluster that grows or shrinks.
 *   <li>A broker that returns with its directory keeps its right to lead. It starts only after it
 *       has compared its files with the other replicas and fetched what it had lost. Kafka would
 *       rely on a marker of a clean stop, which proves nothing about a disk, and otherwise wait for
 *       the last leader, which may be damaged or gone.
 * </ul>
 */
final class ControllerPolicy implements InvocationHandler {
    /** More than any topic of ours. Kafka handles larger requests, and rejects absurd ones. */
    private static final int PARTITIONS_MAX = 10_000;

    private static final Method REGISTER_BROKER = methodFor(BrokerRegistrationRequestData.class);
    private static final Method CREATE_TOPICS = methodFor(CreateTopicsRequestData.class);
    private static final Method CREATE_PARTITIONS = methodFor(CreatePartitionsTopic.class);

    private final Controller controller;
    private final ReplicaServer server;
    private final ReplicaServer.Owner owner;

    private ControllerPolicy(
            Controller controller, ReplicaServer server, ReplicaServer.Owner owner) {
        this.controller = controller;
        this.server = server;
        this.owner = owner;
    }

    static Controller wrap(Controller controller, ReplicaServer server, ReplicaServer.Owner owner) {
        return (Controller)
                Proxy.newProxyInstance(
                        Controller.class.getClassLoader(),
                        new Class<?>[] {Controller.class},
                        new ControllerPolicy(controller, server, owner));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
            throws Throwable {
        if (method.equals(REGISTER_BROKER)) {
            return register(
                    argument(arguments, ControllerRequestContext.class),
                    argument(arguments, BrokerRegistrationRequestData.class));
        }
        if (method.equals(CREATE_TOPICS)) {
            argument(arguments, CreateTopicsRequestData.class).topics().forEach(this::place);
        }
        if (method.equals(CREATE_PARTITIONS)) {
            for (Object topic : argument(arguments, List.class)) {
                placeAdded((CreatePartitionsTopic) topic);
            }
        }
        try {
            return method.invoke(controller, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }

    /** A changed interface must stop the start, because requests would bypass this policy. */
    private static Method methodFor(Class<?> request) {
        List<Method> methods =
                Stream.of(Controller.class.getMethods())
                        .filter(method -> Stream.of(method.getGenericParameterTypes()).anyMatch(type -> isOrHolds(type, request)))
                        .toList();
        if (methods.size() != 1) {
            throw new LinkageError(
                    "unsupported version of Kafka: " + request + " is used by " + methods);
        }
        return methods.getFirst();
    }

    private static boolean isOrHolds(Type type, Class<?> request) {
        return type instanceof ParameterizedType list
                ? List.of(list.getActualTypeArguments()).contains(request)
                : type.equals(request);
    }

    private static <T> T argument(Object @Nullable [] arguments, Class<T> type) {
        return Stream.of(requireNonNull(arguments))
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow();
    }

    private CompletableFuture<?> register(
            ControllerRequestContext context, BrokerRegistrationRequestData request) {
        return server.metadataLoaded()
                .thenCompose(_ -> {
                    BrokerRegistration previous =
                            server.metadata().image().cluster().broker(request.brokerId());
                    if (previous != null && previous.directories().equals(request.logDirs())) {
                        request.setPreviousBrokerEpoch(previous.epoch());
                    }
                    return controller.registerBroker(context, request);
                });
    }

    private List<Integer> voters() {
        return server.metadata().brokers().stream().filter(server::isVoter).toList();
    }

    private void placeAdded(CreatePartitionsTopic topic) {
        List<Integer> voters = voters();
        TopicImage existing = server.metadata().image().topics().getTopic(topic.name());
        if (existing != null && topic.assignments() == null && topic.count() <= PARTITIONS_MAX) {
            topic.setAssignments(
                    IntStream.range(existing.partitions().size(), topic.count())
                            .mapToObj(index -> owner.assignment(voters, index))
                            .map(brokers -> new CreatePartitionsAssignment().setBrokerIds(brokers))
                            .toList());
        }
    }

    private void place(CreatableTopic topic) {
        List<Integer> voters = voters();
        int partitionCount = topic.numPartitions() == -1 ? 1 : topic.numPartitions();
        if (voters.isEmpty()
                || !topic.assignments().isEmpty()
                || partitionCount < 1
                || partitionCount > PARTITIONS_MAX) {
            return;
        }
        for (int index = 0; index < partitionCount; index++) {
            topic.assignments()
                    .add(
                            new CreatableReplicaAssignment()
                                    .setPartitionIndex(index)
                                    .setBrokerIds(owner.assignment(voters, index)));
        }
        topic.setNumPartitions(-1).setReplicationFactor((short) -1);
        topic.configs()
                .removeIf(config -> config.name().equals(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG));
        topic.configs()
                .add(
                        new CreatableTopicConfig()
                                .setName(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG)
                                .setValue(String.valueOf(owner.minInSync(voters))));
    }
}
