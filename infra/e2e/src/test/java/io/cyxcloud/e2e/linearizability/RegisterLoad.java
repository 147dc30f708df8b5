package io.cyxcloud.e2e.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/**
 * Clients that keep writing, conditionally writing, deleting, reading and listing a few keys. Each
 * stays with one gateway, so those that wait for a faulty one delay no others. For one thread.
 */
public final class RegisterLoad implements AutoCloseable {
    private static final int KEYS = 12;
    private static final int CLIENTS_PER_GATEWAY = 2;
    private static final long PAUSE_MS = 700;

    private final RegisterHistory history = new RegisterHistory(KEYS);
    private final List<RegisterClient> clients = new ArrayList<>();
    private final List<CompletableFuture<Void>> running = new ArrayList<>();
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Calls share this lock, and a check excludes them. */
    private final ReadWriteLock calls = new ReentrantReadWriteLock(true);

    /**
     * Starts the clients.
     *
     * @param gateways each returns a client that does not retry, or none while the gateway is down
     */
    public RegisterLoad(List<Supplier<List<S3AsyncClient>>> gateways, String bucket, long seed) {
        for (int i = 0; i < CLIENTS_PER_GATEWAY * gateways.size(); i++) {
            RegisterClient client =
                    new RegisterClient(
                            i, gateways.get(i % gateways.size()), bucket, history, seed + i);
            clients.add(client);
            running.add(CompletableFuture.runAsync(() -> run(client), Thread::startVirtualThread));
        }
    }

    /** Reads every key, and fails unless the history so far is linearizable. */
    public void check() {
        calls.writeLock().lock();
        try {
            running.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
            clients.getFirst().readAll();
            history.check();
            assertThat(history.count()).as("calls").isGreaterThan(history.unknownCount());
        } finally {
            calls.writeLock().unlock();
        }
    }

    /** Stops the clients, and makes a key return an overwritten value, to test {@link #check}. */
    public void plantStaleRead(TestBucketClient s3) {
        close();
        running.forEach(CompletableFuture::join);
        String key = history.keys().getFirst();
        int old = history.newValue();
        clients.getFirst().write(s3.client(), key, new Call.Put(old));
        clients.getFirst().write(s3.client(), key, new Call.Put(history.newValue()));
        s3.put(key, RegisterHistory.body(old));
    }

    /** Starts no more calls. */
    @Override
    public void close() {
        closed.countDown();
    }

    private void run(RegisterClient client) {
        try {
            while (!closed.await(PAUSE_MS, TimeUnit.MILLISECONDS)) {
                calls.readLock().lock();
                try {
                    client.step();
                } finally {
                    calls.readLock().unlock();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
