package io.cyxcloud.cli.options;

import io.cyxcloud.admin.bucket.BucketApi;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.runtime.config.ByteSize;
import io.cyxcloud.runtime.error.OperatorException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that change a quota. Limits that are not specified keep their values. */
public final class QuotaOptions {
    @Option(
            names = "--size",
            paramLabel = "SIZE",
            description = "Maximum total size, such as 10GiB. 0 means unlimited.")
    private @Nullable String size;

    @Option(
            names = "--objects",
            paramLabel = "N",
            description = "Maximum number of objects, counting every version. 0 means unlimited.")
    private @Nullable Long objects;

    public Quota applyTo(Quota current) {
        try {
            return new Quota(
                    size == null ? current.sizeBytesMax() : ByteSize.parse(size).bytes(),
                    objects == null ? current.objectCountMax() : objects,
                    current.bucketCountMax());
        } catch (IllegalArgumentException e) {
            throw new OperatorException("quota: " + e.getMessage(), e);
        }
    }

    /** Returns the request that changes the given limits of a bucket. */
    public BucketApi.QuotaRequest forBucket(String bucket) {
        Quota given = applyTo(Quota.NONE);
        return new BucketApi.QuotaRequest(
                bucket, size == null ? null : Long.valueOf(given.sizeBytesMax()), objects);
    }

    /** Formats a quota for display. */
    public static String text(Quota quota) {
        return "up to %s and %s"
                .formatted(
                        quota.sizeBytesMax() == 0
                                ? "any size"
                                : new ByteSize(quota.sizeBytesMax()).toString(),
                        quota.objectCountMax() == 0
                                ? "any number of objects"
                                : Plural.of(quota.objectCountMax(), "object"));
    }
}
