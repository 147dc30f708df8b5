package io.cyxcloud.testkit.cluster;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/**
 * A JUnit extension that gives tests one cluster per JVM. The cluster starts on first use and stops
 * after the last test. Constructors and test methods may declare these parameters:
 *
 * <ul>
 *   <li>{@link MachineCluster} or {@link TestCluster}, which the test must not close;
 *   <li>{@link TestBucketClient}, a retrying client for a new, empty bucket;
 *   <li>{@link S3AsyncClient}, a client with the root credentials;
 *   <li>{@link FakeOtlpCollector}, which receives a trace of every request;
 *   <li>{@link FakeWebhook}, the notification target {@code hook}.
 * </ul>
 *
 * <p>Tests run one at a time, in any order. Each uses its own bucket and user names and leaves the
 * server running. A test that damages a cluster starts its own and has the tag {@code faults}.
 */
public final class SharedCluster implements ParameterResolver {
    /** The Kafka topic of the notification target {@code log}. */
    public static final String NOTIFICATION_TOPIC = "notified";

    private static final Set<Class<?>> TYPES =
            Set.of(
                    TestCluster.class,
                    MachineCluster.class,
                    TestBucketClient.class,
                    S3AsyncClient.class,
                    FakeOtlpCollector.class,
                    FakeWebhook.class);

    /** The AWS SDK's default. */
    private static final int ATTEMPTS_MAX = 4;

    private static final AtomicInteger BUCKET_COUNT = new AtomicInteger();

    /** Closes the clients of a constructor after each test, not after the class. */
    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
        return ExtensionContextScope.TEST_METHOD;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return TYPES.contains(parameter.getParameter().getType());
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        FakeOtlpCollector collector =
                SharedResources.get(context, FakeOtlpCollector.class, FakeOtlpCollector::new);
        FakeWebhook webhook = SharedResources.get(context, FakeWebhook.class, FakeWebhook::new);
        Path data = SharedResources.directory(context).resolve("data");
        MachineCluster cluster =
                SharedResources.get(
                        context, MachineCluster.class, () -> start(data, collector, webhook));
        Class<?> type = parameter.getParameter().getType();
        if (type == TestBucketClient.class) {
            String name =
                    context.getRequiredTestClass().getSimpleName().toLowerCase(Locale.ROOT)
                            + "-"
                            + BUCKET_COUNT.incrementAndGet();
            TestBucketClient objects =
                    closeAfter(context, new TestBucketClient(cluster, name, ATTEMPTS_MAX));
            objects.createBucket();
            return objects;
        }
        if (type == S3AsyncClient.class) {
            return closeAfter(context, cluster.client());
        }
        return Stream.of(cluster, collector, webhook)
                .filter(type::isInstance)
                .findFirst()
                .orElseThrow();
    }

    private static MachineCluster start(Path data, FakeOtlpCollector collector, FakeWebhook webhook)
            throws Exception {
        return MachineCluster.start(
                data,
                14, // for RS(10,4)
                "metadata.lifecycleDay=1s",
                "gateway.storageClasses=GLACIER=COMPACT",
                "gateway.bucketLogEvery=1s",
                "traces.endpoint=" + collector.endpoint(),
                "traces.perMillion=1000000",
                "notifications.targets=hook=" + webhook.url() + ",log=kafka:" + NOTIFICATION_TOPIC);
    }

    private static <T extends AutoCloseable> T closeAfter(ExtensionContext context, T client) {
        context.getStore(ExtensionContext.Namespace.create(SharedCluster.class))
                .put(new Object(), client);
        return client;
    }
}
