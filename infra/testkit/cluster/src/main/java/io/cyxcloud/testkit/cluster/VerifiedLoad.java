package io.cyxcloud.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Clients that keep writing and reading one bucket of {@link TestServer}s, as if behind a load
 * balancer. Each repeats its request after a 5xx status or a broken connection. Any other error, a
 * demand for an operator, and any wrong byte fails the next call of the test's thread.
 */
public final class VerifiedLoad implements AutoCloseable {
    private static final int INLINE_BYTES_MAX = 16 << 10;
    private static final int PART_BYTES = 5 << 20;
    private static final int READERS_AT_END = 8;
    private static final long POLL_MS = 100;

    /** Faster retries would take much CPU time from a server that is starting. */
    private static final long RETRY_MS = 500;

    /** Requests that take longer are printed. */
    private static final Duration SLOW = Duration.ofSeconds(5);

    /** With a bounded live set, a client has twice the objects that it writes in this time. */
    private static final long LIFETIME_MS = 60_000;

    /** The pauses keep the data small, and leave the cores to the servers. */
    private enum Workload {
        /** Stored in the log, and packed later. */
        INLINE(3, 800, 6),
        /** Written as a pack. */
        SMALL(1, 1_500, 3),
        STREAMED(1, 6_000, 1),
        MULTIPART(1, 60_000, 1),
        /** Deletes or overwrites a new object. */
        CHANGE(1, 2_000, 2),
        READ(2, 800, 8);

        private final int clientCount;
        private final long pauseMs;

        /** All clients together send enough requests to meet every partition. */
        private final int requestsPerRound;

        Workload(int clientCount, long pauseMs, int requestsPerRound) {
            this.clientCount = clientCount;
            this.pauseMs = pauseMs;
            this.requestsPerRound = requestsPerRound;
        }
    }

    private record Stored(String key, int sizeBytes, String contentSeed) {
        Stored(String key, int sizeBytes) {
            this(key, sizeBytes, key);
        }

        byte[] content() {
            return TestBucketClient.content(contentSeed, sizeBytes);
        }
    }

    private record Client(
            Workload workload,
            AtomicInteger begunCount,
            AtomicInteger doneCount,
            Semaphore hurry) {}

    private final String bucket;
    private final Map<URI, TestBucketClient> connections = new ConcurrentHashMap<>();
    private final List<Stored> acknowledged = new CopyOnWriteArrayList<>();
    private final Set<String> deleted = ConcurrentHashMap.newKeySet();
    private final Set<String> errors = ConcurrentHashMap.newKeySet(); // the kinds that were printed
    private final List<Client> clients = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicInteger turn = new AtomicInteger();
    private final AtomicInteger failedCount = new AtomicInteger();
    private final AtomicLong slowestNs = new AtomicLong();
    private final Random sampler;
    private final AtomicInteger writtenCount = new AtomicInteger();

    /** The requests of which a failed attempt may still take effect. */
    private final Set<String> repeated = ConcurrentHashMap.newKeySet();

    private Set<Stored> verified = Set.of();
    private volatile boolean isBounded;
    private volatile List<URI> endpoints;
    private volatile @Nullable Throwable violation;
    private volatile String lastError = "none";
    private volatile boolean stopped;

    /** Starts the clients. The bucket must exist. */
    public VerifiedLoad(List<URI> endpoints, String bucket, long seed) {
        this.endpoints = List.copyOf(endpoints);
        this.bucket = bucket;
        this.sampler = new Random(seed);
        for (Workload workload : Workload.values()) {
            for (int i = 0; i < workload.clientCount; i++) {
                Client client =
                        new Client(
                                workload,
                                new AtomicInteger(),
                                new AtomicInteger(),
                                new Semaphore(0));
                Random random = new Random(seed + clients.size());
                String prefix = workload + "-" + i + "/";
                clients.add(client);
                threads.add(
                        Thread.startVirtualThread(
                                () -> checked(() -> run(client, prefix, random))));
            }
        }
    }

    /** Returns a client that does not retry. It is closed with the load. */
    public TestBucketClient client(URI endpoint) {
        return connections.computeIfAbsent(endpoint, this::connect);
    }

    /**
     * Sends PUTs to one server at once, without retries. Each must succeed or get SlowDown.
     *
     * @param count at most 50, the size of the client's connection pool
     * @return the number of objects that were stored, which {@link #verifyAll} checks too
     */
    public int burst(int count, int sizeBytes) {
        List<Stored> objects =
                IntStream.range(0, count)
                        .mapToObj(i -> new Stored("burst/" + i, sizeBytes, "burst"))
                        .toList();
        byte[] content = objects.getFirst().content();
        try (TestBucketClient s3 = connect(endpoints.getFirst())) {
            List<CompletableFuture<Boolean>> puts =
                    objects.stream().map(object -> putOnce(s3, object, content)).toList();
            return Math.toIntExact(puts.stream().filter(CompletableFuture::join).count());
        }
    }

    /** Sends requests only to these servers, and repeats those that are waiting for another. */
    public void use(List<URI> available) {
        endpoints = List.copyOf(available);
    }

    /**
     * Halves the rate, and bounds the live set. Each client keeps its first and its latest objects,
     * and deletes the others after reading them back.
     */
    public void boundLiveSet() {
        isBounded = true;
    }

    /** Returns just after a write was acknowledged, while all clients send without a pause. */
    public void awaitBusy() {
        int target = writtenCount.get() + clients.size();
        hurry();
        await().atMost(TestServer.WAIT_MAX)
                .pollInterval(Duration.ofMillis(5))
                .failFast(this::requireNoViolation)
                .until(() -> writtenCount.get() >= target);
    }

    /** Waits until every client has completed several requests that began after this call. */
    public void awaitRound() {
        int[] targets =
                clients.stream()
                        .mapToInt(client ->
                                client.begunCount().get() + client.workload().requestsPerRound)
                        .toArray();
        hurry();
        await().atMost(TestServer.WAIT_MAX)
                .failFast(this::requireNoViolation)
                .untilAsserted(() ->
                        assertThat(
                                        IntStream.range(0, targets.length)
                                                .filter(i ->
                                                        clients.get(i).doneCount().get()
                                                                < targets[i])
                                                .mapToObj(i -> clients.get(i).workload()))
                                .as("clients without progress; last error: %s", lastError)
                                .isEmpty());
    }

    /** Returns the longest time that a request took, with its retries, since the last call. */
    public Duration takeLongestWait() {
        errors.clear();
        return Duration.ofNanos(slowestNs.getAndSet(0));
    }

    /** Returns the number of attempts that failed since the last call. */
    public int takeFailedCount() {
        return failedCount.getAndSet(0);
    }

    /** Checks the listing and the content against every write and delete acknowledged so far. */
    public void verifyAll() throws InterruptedException {
        verify(Integer.MAX_VALUE);
    }

    /**
     * Like {@link #verifyAll}, but reads only a sample of the objects that a check has read before.
     */
    public void verify(int sampleSize) throws InterruptedException {
        List<Stored> all = List.copyOf(acknowledged);
        List<Stored> chosen = new ArrayList<>(all.stream().filter(verified::contains).toList());
        Collections.shuffle(chosen, sampler);
        chosen.subList(Math.min(sampleSize, chosen.size()), chosen.size()).clear();
        all.stream().filter(one -> !verified.contains(one)).forEach(chosen::add);
        verified = Set.copyOf(all);
        List<String> gone = List.copyOf(deleted);
        retry(
                "LIST",
                s3 -> {
                    Set<String> listed = Set.copyOf(s3.keys());
                    assertThat(
                                    all.stream()
                                            .filter(one -> !listed.contains(one.key()))
                                            .filter(acknowledged::contains))
                            .as("lost writes, of %d", all.size())
                            .isEmpty();
                    assertThat(gone.stream().filter(listed::contains))
                            .as("undone deletes")
                            .isEmpty();
                });
        AtomicInteger next = new AtomicInteger();
        List<Thread> readers =
                IntStream.range(0, READERS_AT_END)
                        .mapToObj(_ ->
                                Thread.startVirtualThread(() ->
                                        checked(() -> {
                                            for (int i = next.getAndIncrement();
                                                    i < chosen.size();
                                                    i = next.getAndIncrement()) {
                                                read(chosen.get(i));
                                            }
                                        })))
                        .toList();
        for (Thread reader : readers) {
            reader.join(); // bounded by the retries
        }
        requireNoViolation();
        TestServer.report("read back %d of %d objects".formatted(chosen.size(), all.size()));
    }

    /** Lets the requests in flight finish, and sends no more. */
    public void stop() throws InterruptedException {
        stopped = true;
        clients.forEach(client -> client.hurry().release());
        for (Thread thread : threads) {
            thread.join(); // bounded by the retries
        }
        requireNoViolation();
    }

    @Override
    public void close() {
        stopped = true;
        threads.forEach(Thread::interrupt);
        connections.values().forEach(TestBucketClient::close);
    }

    private void hurry() {
        clients.forEach(client -> client.hurry().release(client.workload().requestsPerRound));
    }

    private TestBucketClient connect(URI endpoint) {
        return TestServer.client(endpoint, bucket, 1);
    }

    private CompletableFuture<Boolean> putOnce(TestBucketClient s3, Stored object, byte[] content) {
        return s3.client()
                .putObject(
                        b -> b.bucket(bucket).key(object.key()),
                        AsyncRequestBody.fromBytesUnsafe(content))
                .handle((_, failure) -> {
                    if (failure == null) {
                        return acknowledged.add(object);
                    }
                    if (failure.getCause() instanceof S3Exception rejected
                            && "SlowDown".equals(rejected.awsErrorDetails().errorCode())) {
                        return false;
                    }
                    throw new AssertionError(object.key() + ": " + failure, failure);
                });
    }

    /** Fails if a client has seen a wrong response. */
    public void requireNoViolation() {
        if (violation != null) {
            throw new AssertionError("the load failed: " + violation, violation);
        }
    }

    private interface Work {
        void run() throws InterruptedException;
    }

    private void checked(Work work) {
        try {
            work.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // closed
        } catch (RuntimeException | AssertionError e) {
            violation = e;
        }
    }

    private void run(Client client, String prefix, Random random) throws InterruptedException {
        while (!stopped) {
            String key = prefix + client.begunCount().getAndIncrement();
            switch (client.workload()) {
                case INLINE -> write(new Stored(key, random.nextInt(INLINE_BYTES_MAX)));
                case SMALL ->
                        write(new Stored(key, random.nextInt(INLINE_BYTES_MAX + 1, 128 << 10)));
                case STREAMED -> write(new Stored(key, random.nextInt(1 << 20, 3 << 19)));
                case MULTIPART -> write(new Stored(key, PART_BYTES + random.nextInt(1, 1 << 18)));
                case CHANGE -> change(key, random);
                case READ -> {
                    List<Stored> all = List.copyOf(acknowledged);
                    if (!all.isEmpty()) {
                        read(all.get(random.nextInt(all.size())));
                    }
                }
            }
            long pauseMs = client.workload().pauseMs;
            if (isBounded) {
                deleteSurplus(prefix, (int) (LIFETIME_MS / pauseMs));
                pauseMs *= 2;
            }
            client.doneCount().incrementAndGet();
            var _ = client.hurry().tryAcquire(pauseMs, TimeUnit.MILLISECONDS);
        }
    }

    private void deleteSurplus(String prefix, int keptPerEnd) throws InterruptedException {
        List<Stored> own =
                acknowledged.stream().filter(one -> one.key().startsWith(prefix)).toList();
        if (own.size() > 2 * keptPerEnd) {
            Stored object = own.get(keptPerEnd);
            read(object);
            acknowledged.remove(object);
            delete(object.key());
        }
    }

    private void delete(String key) throws InterruptedException {
        retry("DELETE " + key, s3 -> s3.delete(key));
        if (!repeated.contains("PUT " + key)) {
            deleted.add(key);
        }
    }

    private void change(String key, Random random) throws InterruptedException {
        int sizeBytes = random.nextInt(2 * INLINE_BYTES_MAX);
        if (!attempt(s3 -> s3.put(key, sizeBytes))) {
            return; // It may still take effect, even after a later request.
        }
        if (random.nextBoolean()) {
            delete(key);
        } else {
            write(new Stored(key, random.nextInt(2 * INLINE_BYTES_MAX), key + " again"));
        }
    }

    private void write(Stored object) throws InterruptedException {
        byte[] content = object.content();
        retry(
                "PUT " + object.key(),
                s3 -> {
                    if (content.length > PART_BYTES) {
                        upload(s3.client(), object.key(), content);
                    } else {
                        s3.put(object.key(), content);
                    }
                });
        acknowledged.add(object);
        writtenCount.incrementAndGet();
    }

    private void read(Stored object) throws InterruptedException {
        retry(
                "GET " + object.key(),
                s3 -> {
                    try {
                        assertThat(Arrays.equals(s3.get(object.key()), object.content()))
                                .as("content of %s", object)
                                .isTrue();
                    } catch (CompletionException e) {
                        if (acknowledged.contains(object)) { // or its writer has just deleted it
                            throw e;
                        }
                    }
                });
    }

    private void upload(S3AsyncClient s3, String key, byte[] content) {
        List<Duration> times = new ArrayList<>();
        String id =
                timed(times, s3.createMultipartUpload(b -> b.bucket(bucket).key(key))).uploadId();
        List<CompletedPart> parts = new ArrayList<>();
        for (int from = 0; from < content.length; from += PART_BYTES) {
            int number = parts.size() + 1;
            byte[] part =
                    Arrays.copyOfRange(content, from, Math.min(content.length, from + PART_BYTES));
            var stored =
                    s3.uploadPart(
                            b -> b.bucket(bucket).key(key).uploadId(id).partNumber(number),
                            AsyncRequestBody.fromBytes(part));
            String etag = timed(times, stored).eTag();
            parts.add(CompletedPart.builder().partNumber(number).eTag(etag).build());
        }
        var completed =
                s3.completeMultipartUpload(b ->
                        b.bucket(bucket)
                                .key(key)
                                .uploadId(id)
                                .multipartUpload(m -> m.parts(parts)));
        var _ = timed(times, completed);
        if (times.stream().reduce(Duration.ZERO, Duration::plus).compareTo(SLOW) > 0) {
            TestServer.report(
                    "the requests of %s took %s ms"
                            .formatted(key, times.stream().map(Duration::toMillis).toList()));
        }
    }

    /** Waits for the response to a request that was just sent, and adds the time to a list. */
    private static <T> T timed(List<Duration> times, CompletableFuture<T> response) {
        long startNs = System.nanoTime();
        T result = response.join();
        times.add(Duration.ofNanos(System.nanoTime() - startNs));
        return result;
    }

    private void retry(String name, Consumer<TestBucketClient> request)
            throws InterruptedException {
        long startNs = System.nanoTime();
        while (!attempt(request)) {
            repeated.add(name);
            if (System.nanoTime() - startNs > TestServer.WAIT_MAX.toNanos()) {
                throw new AssertionError(name + " keeps failing: " + lastError);
            }
            Thread.sleep(RETRY_MS);
        }
        Duration took = Duration.ofNanos(System.nanoTime() - startNs);
        slowestNs.accumulateAndGet(took.toNanos(), Math::max);
        if (took.compareTo(SLOW) > 0) {
            TestServer.report("%s took %d ms".formatted(name, took.toMillis()));
        }
    }

    private boolean attempt(Consumer<TestBucketClient> request) throws InterruptedException {
        List<URI> available = endpoints;
        URI endpoint = available.get(Math.floorMod(turn.getAndIncrement(), available.size()));
        var response =
                CompletableFuture.runAsync(
                        () -> request.accept(client(endpoint)), Thread::startVirtualThread);
        while (endpoints.contains(endpoint)) {
            try {
                response.get(POLL_MS, TimeUnit.MILLISECONDS);
                return true;
            } catch (TimeoutException e) {
                // The client's read timeout ends the wait.
            } catch (ExecutionException e) {
                if (!isTemporary(e.getCause())) {
                    throw new AssertionError(endpoint + ": " + e.getCause(), e.getCause());
                }
                failedCount.incrementAndGet();
                lastError = endpoint + ": " + e.getCause();
                if (errors.add(lastError.replaceAll("\\(Service.*|\\d+(?![.:\\d])", ""))) {
                    TestServer.report(lastError);
                }
                return false;
            }
        }
        return false;
    }

    /** The SDK reports a wrong checksum as a client error too, but without an I/O error. */
    private static boolean isTemporary(@Nullable Throwable failure) {
        return switch (failure) {
            case null -> false;
            case S3Exception rejected ->
                    rejected.statusCode() >= 500
                            && !String.valueOf(rejected.getMessage()).contains("an operator must");
            case IOException _ -> true;
            case SdkClientException other
                    when String.valueOf(other.getMessage())
                            .startsWith("Unable to execute HTTP request") ->
                    true;
            default -> isTemporary(failure.getCause());
        };
    }
}
