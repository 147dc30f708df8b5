package io.cyxcloud.e2e.linearizability;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * A client that performs random operations on a few keys, one at a time and through a random
 * gateway, and records the results. Not thread-safe.
 */
final class RegisterClient {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);

    private final int number;
    private final Supplier<List<S3AsyncClient>> gateways;
    private final String bucket;
    private final RegisterHistory history;
    private final Random random;
    private final Map<String, Integer> lastSeen = new HashMap<>();

    RegisterClient(
            int number,
            Supplier<List<S3AsyncClient>> gateways,
            String bucket,
            RegisterHistory history,
            long seed) {
        this.number = number;
        this.gateways = gateways;
        this.bucket = bucket;
        this.history = history;
        this.random = new Random(seed);
    }

    /** Performs one random operation, unless there is no gateway. */
    void step() {
        List<S3AsyncClient> all = gateways.get();
        if (all.isEmpty()) {
            return;
        }
        S3AsyncClient gateway = all.get(random.nextInt(all.size()));
        String key = history.keys().get(random.nextInt(history.keys().size()));
        switch (random.nextInt(10)) {
            case 0, 1 -> write(gateway, key, new Call.Put(history.newValue()));
            case 2 -> write(gateway, key, new Call.Create(history.newValue()));
            case 3 -> write(gateway, key, replaceOrCreate(key));
            case 4 -> write(gateway, key, new Call.Delete());
            case 5 -> list(gateway);
            default -> read(gateway, key);
        }
    }

    /** Reads every key. */
    void readAll() {
        for (S3AsyncClient gateway : gateways.get()) {
            history.keys().forEach(key -> read(gateway, key));
            list(gateway);
        }
    }

    private Call replaceOrCreate(String key) {
        int seen = lastSeen.getOrDefault(key, Register.ABSENT);
        int value = history.newValue();
        return seen == Register.ABSENT ? new Call.Create(value) : new Call.Replace(seen, value);
    }

    void write(S3AsyncClient gateway, String key, Call call) {
        long startNs = System.nanoTime();
        CallResult response = execute(gateway, key, call);
        long endNs = response instanceof CallResult.Unknown ? Operation.NEVER : System.nanoTime();
        history.add(key, new Operation(number, startNs, endNs, call, response));
        if (response instanceof CallResult.Done) {
            Register.written(call).ifPresent(value -> lastSeen.put(key, value));
        }
    }

    private CallResult execute(S3AsyncClient gateway, String key, Call call) {
        try {
            if (call instanceof Call.Delete) {
                await(gateway.deleteObject(b -> b.bucket(bucket).key(key)));
            } else {
                int value = Register.written(call).orElseThrow();
                PutObjectRequest.Builder put = PutObjectRequest.builder().bucket(bucket).key(key);
                if (call instanceof Call.Create) {
                    put.ifNoneMatch("*");
                } else if (call instanceof Call.Replace replace) {
                    put.ifMatch(RegisterHistory.etag(replace.expected()));
                }
                await(
                        gateway.putObject(
                                put.build(),
                                AsyncRequestBody.fromBytes(RegisterHistory.body(value))));
            }
            return new CallResult.Done();
        } catch (CompletionException e) {
            int status = status(e);
            boolean conditional = call instanceof Call.Create || call instanceof Call.Replace;
            return conditional && (status == 412 || status == 404)
                    ? new CallResult.Rejected()
                    : new CallResult.Unknown();
        }
    }

    private void read(S3AsyncClient gateway, String key) {
        long startNs = System.nanoTime();
        try {
            byte[] body =
                    await(
                                    gateway.getObject(
                                            b -> b.bucket(bucket).key(key),
                                            AsyncResponseTransformer.toBytes()))
                            .asByteArray();
            recordRead(
                    key, startNs, RegisterHistory.value(new String(body, StandardCharsets.UTF_8)));
        } catch (CompletionException e) {
            if (status(e) == 404) {
                recordRead(key, startNs, Register.ABSENT);
            }
        }
    }

    /** Records a listing as one read of every key, each at some point during the call. */
    private void list(S3AsyncClient gateway) {
        long startNs = System.nanoTime();
        try {
            Map<String, Integer> listed = new HashMap<>();
            await(gateway.listObjectsV2(b -> b.bucket(bucket).prefix(RegisterHistory.PREFIX)))
                    .contents()
                    .forEach(one -> listed.put(one.key(), history.valueOf(one.eTag())));
            for (String key : history.keys()) {
                recordRead(key, startNs, listed.getOrDefault(key, Register.ABSENT));
            }
        } catch (CompletionException e) {
            // A failed read carries no information.
        }
    }

    private void recordRead(String key, long startNs, int value) {
        lastSeen.put(key, value);
        history.add(
                key,
                new Operation(
                        number,
                        startNs,
                        System.nanoTime(),
                        new Call.Read(),
                        new CallResult.Observed(value)));
    }

    private static <T> T await(java.util.concurrent.CompletableFuture<T> call) {
        return call.orTimeout(CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
    }

    /** Returns the HTTP status of a failure, or 0 if there was no response. */
    private static int status(CompletionException failure) {
        @Nullable Throwable cause = failure.getCause();
        return cause instanceof S3Exception rejected ? rejected.statusCode() : 0;
    }
}
