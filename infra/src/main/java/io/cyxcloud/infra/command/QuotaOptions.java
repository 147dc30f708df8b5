package io.cyxcloud.infra.command;

import io.cyxcloud.events.value.Quota;
import io.cyxcloud.infra.OperatorException;
import io.cyxcloud.infra.config.ByteSize;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What a quota is to be; without any option it stays as it is. */
final class QuotaOptions {
    @Option(names = "--size", paramLabel = "SIZE", description = "Such as 10GiB; 0 for any.")
    private @Nullable String size;

    @Option(
            names = "--objects",
            paramLabel = "N",
            description = "How many, each version counted; 0 for any.")
    private @Nullable Long objects;

    Quota of(Quota now) {
        try {
            return new Quota(
                    size == null ? now.sizeBytesMax() : ByteSize.parse(size).bytes(),
                    objects == null ? now.objectCountMax() : objects,
                    now.bucketCountMax());
        } catch (IllegalArgumentException e) {
            throw new OperatorException("quota: " + e.getMessage(), e);
        }
    }

    /** For people. */
    static String text(Quota quota) {
        return "up to %s and %s"
                .formatted(
                        quota.sizeBytesMax() == 0
                                ? "any size"
                                : new ByteSize(quota.sizeBytesMax()).toString(),
                        quota.objectCountMax() == 0
                                ? "any number of objects"
                                : quota.objectCountMax() + " objects");
    }
}
