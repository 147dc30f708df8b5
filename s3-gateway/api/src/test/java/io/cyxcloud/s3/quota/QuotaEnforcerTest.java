package io.cyxcloud.s3.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.client.QuotaDocument;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.Credentials;
import io.cyxcloud.s3.cache.BucketCache;
import io.cyxcloud.s3.protocol.core.Owner;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how usage is loaded and cached. The owner may store two objects. */
class QuotaEnforcerTest {
    private static final long TTL_NS = BucketCache.TTL.toNanos();

    private final AtomicLong nowNs = new AtomicLong();
    private final AtomicInteger loadCount = new AtomicInteger();
    private volatile Runnable duringLoad = () -> {};
    private final Metadata metadata = new InMemoryPlacement().metadata();
    private Quota ownerQuota = new Quota(0, 2);
    private QuotaEnforcer quotas;
    private BucketRow bucket;

    @BeforeEach
    void start() {
        UUID id = new UUID(0, 1);
        metadata.execute(
                new BucketCommand.CreateBucket(
                        new CommandId(id), "b", new BucketId(id), "o", "", 0));
        bucket = metadata.bucket("b").orElseThrow();
        Metadata observed =
                (Metadata)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {Metadata.class},
                                (_, method, arguments) -> {
                                    if (method.getName().equals("size")) {
                                        duringLoad.run();
                                        loadCount.incrementAndGet();
                                    }
                                    return method.invoke(metadata, arguments);
                                });
        Credentials credentials =
                new Credentials() {
                    @Override
                    public Optional<Credential> find(String accessKey) {
                        return Optional.empty();
                    }

                    @Override
                    public Owner owner(String ownerId) {
                        return new Owner(ownerId, ownerId);
                    }

                    @Override
                    public Quota quota(String ownerId) {
                        return ownerQuota;
                    }
                };
        quotas = new QuotaEnforcer(observed, credentials, nowNs::get);
    }

    private void moveQuotaToBucket() {
        metadata.execute(
                new BucketCommand.ConfigureBucket(
                        new CommandId(new UUID(0, 2)),
                        "b",
                        BucketSetting.QUOTA,
                        QuotaDocument.of(ownerQuota),
                        0,
                        bucket.bucket()));
        ownerQuota = Quota.NONE;
    }

    private void reserveOne() {
        quotas.reserve(bucket, new StoredSize(1, 0));
    }

    @Test
    void theTtlStartsWhenTheLoadEnds() {
        duringLoad = () -> nowNs.addAndGet(20 * TTL_NS);
        reserveOne();
        assertThat(loadCount).hasValue(1);
        nowNs.addAndGet(TTL_NS - 1);
        reserveOne();
        assertThat(loadCount).hasValue(1);
        nowNs.incrementAndGet();
        reserveOne();
        assertThat(loadCount).hasValue(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBatchKeepsItsReservationsAcrossAReload(boolean ofBucket) {
        if (ofBucket) {
            moveQuotaToBucket();
        }
        var batch = quotas.startBatch(bucket);
        assertThat(batch.apply(new StoredSize(2, 0))).isEmpty();
        nowNs.addAndGet(TTL_NS);
        assertThat(batch.apply(new StoredSize(1, 0))).get().asString().contains("in 2 objects");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSecondCallerWaitsForTheLoadInFlight(boolean ofBucket) throws InterruptedException {
        if (ofBucket) {
            moveQuotaToBucket();
        }
        Thread second = new Thread(this::reserveOne);
        duringLoad =
                () -> {
                    second.start();
                    Awaitility.await().until(() -> second.getState() == Thread.State.WAITING);
                };
        reserveOne();
        second.join();
        assertThat(loadCount).hasValue(1);
        assertThatThrownBy(this::reserveOne)
                .isInstanceOf(S3Exception.class)
                .hasMessageContaining("in 2 objects");
    }

    @Test
    void rethrowsFailureWithoutCachingIt() {
        RuntimeException failure = new IllegalStateException();
        duringLoad =
                () -> {
                    throw failure;
                };
        assertThatThrownBy(this::reserveOne).isSameAs(failure);
        duringLoad = () -> {};
        reserveOne();
        assertThat(loadCount).hasValue(1);
    }
}
