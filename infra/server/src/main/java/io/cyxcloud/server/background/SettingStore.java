package io.cyxcloud.server.background;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.query.BucketReply;
import io.cyxcloud.events.query.MetadataQuery.FindBuckets;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.server.error.OperatorException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a record as a JSON setting of a bucket, so that it is in the log and the checkpoints, and
 * ends with the bucket. Blocking and thread-safe.
 *
 * @param indexKeys returns the keys under which {@link #buckets} finds a bucket with a value
 */
public record SettingStore<T extends Record>(
        Metadata metadata,
        BucketSetting setting,
        Class<T> type,
        Function<T, List<String>> indexKeys) {
    private static final int ATTEMPTS_MAX = 10;

    /** Returns the buckets with an index key whose names follow one, sorted and fetched lazily. */
    public Stream<BucketRow> buckets(String indexKey, String after) {
        return metadata.bucketPages(
                        new FindBuckets("", after, null, FindBuckets.COUNT_MAX, indexKey))
                .flatMap(List::stream);
    }

    public Optional<T> read(String bucket) {
        return metadata.setting(bucket, setting).map(row -> parse(row.document().toArray(), type));
    }

    /**
     * Changes a bucket's value atomically. The function may be called several times.
     *
     * @return the new value; empty if the function returned none, or there is no such bucket
     */
    public Optional<T> update(String bucket, UnaryOperator<Optional<T>> change) {
        String detail = "";
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            BucketRow row = metadata.bucket(bucket).orElse(null);
            Optional<T> next = row == null ? Optional.empty() : change.apply(read(bucket));
            if (row == null || next.isEmpty()) {
                return Optional.empty();
            }
            var command =
                    new BucketCommand.ConfigureBucket(
                            new CommandId(UUID.randomUUID()),
                            bucket,
                            setting,
                            Bytes.copyOf(json(next.get()).getBytes(StandardCharsets.UTF_8)),
                            System.currentTimeMillis(),
                            row.bucket(),
                            row.lastCommand(),
                            indexKeys.apply(next.get()));
            if (!(metadata.execute(command) instanceof BucketReply.BucketRejected rejected)) {
                return next;
            }
            detail = rejected.detail();
        }
        throw new OperatorException("cannot update the bucket %s: %s".formatted(bucket, detail));
    }

    /** Stores any setting unconditionally, or removes it if the document is null. */
    public static void write(
            Metadata metadata, BucketRow bucket, BucketSetting setting, @Nullable Bytes document) {
        if (metadata.execute(
                        new BucketCommand.ConfigureBucket(
                                new CommandId(UUID.randomUUID()),
                                bucket.name(),
                                setting,
                                document,
                                System.currentTimeMillis(),
                                bucket.bucket()))
                instanceof BucketReply.BucketRejected rejected) {
            throw new OperatorException(
                    "cannot update the bucket %s: %s".formatted(bucket.name(), rejected.detail()));
        }
    }

    public static String json(Record value) {
        return Json.MAPPER.valueToTree(value).toString();
    }

    public static <T> T parse(byte[] json, Class<T> type) {
        try {
            return Json.MAPPER.readValue(json, type);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
