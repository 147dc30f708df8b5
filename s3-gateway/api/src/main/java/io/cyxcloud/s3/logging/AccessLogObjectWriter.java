package io.cyxcloud.s3.logging;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.Grant;
import io.cyxcloud.events.object.Permission;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.delivery.SystemObjectWriter;
import io.cyxcloud.s3.logging.core.BucketLog;
import io.cyxcloud.s3.request.Backend;
import java.io.IOException;
import java.time.LocalDate;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes server access logs to their target buckets. */
public final class AccessLogObjectWriter {
    private static final int UNIQUE_CHARS = 16;

    private final Backend backend;
    private final SystemObjectWriter objects;

    public AccessLogObjectWriter(Backend backend) {
        this.backend = backend;
        this.objects = new SystemObjectWriter(backend, "access-log");
    }

    /** Returns the bucket's current access log, or null if logging is disabled. */
    public @Nullable BucketLog find(String bucket) {
        BucketRow row = backend.metadata().bucket(bucket).orElse(null);
        return row == null ? null : BucketLogging.of(backend.metadata(), row);
    }

    /**
     * Writes one log object.
     *
     * @param day the date of all lines if the log is partitioned by event time, otherwise null
     * @throws io.cyxcloud.s3.protocol.core.S3Exception if the target bucket rejects the write
     */
    public void write(BucketLog log, @Nullable LocalDate day, byte[] lines) throws IOException {
        BucketRow target = objects.target(log.target().bucket(), log.owner());
        if (target != null) { // otherwise the target was deleted or has a different owner
            String key = log.key(backend.region(), day, backend.nowMs().getAsLong(), unique());
            Acl acl = acl(target.owner(), log.target().grants());
            var _ = objects.withAcl(acl).write(target, key, "text/plain", lines, new Always());
        }
    }

    private static @Nullable Acl acl(String owner, List<Grant> grants) {
        if (grants.isEmpty()) {
            return null;
        }
        Stream<Grant> ownerGrant = Stream.of(new Grant(owner, Permission.FULL_CONTROL));
        return new Acl(owner, Stream.concat(ownerGrant, grants.stream()).toList());
    }

    private String unique() {
        String id = backend.ids().get().toString().replace("-", "");
        return id.substring(0, UNIQUE_CHARS).toUpperCase(Locale.ROOT);
    }
}
