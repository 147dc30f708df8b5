package io.cyxcloud.jobs.migration;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.jobs.s3client.http.S3Request;
import java.io.IOException;
import java.util.function.Consumer;

/** Reads a bucket's quota at its source. S3 has no quotas, so that takes MinIO's admin API. */
final class SourceQuota {
    private SourceQuota() {}

    /**
     * Returns the limit, or 0 if there is none or it is unknown. Blocks.
     *
     * @param onUnknown receives the reason why the quota is unknown
     */
    static long sizeBytesMax(RemoteBucket source, Consumer<String> onUnknown) throws IOException {
        SourceKind kind = SourceKind.of(source);
        if (kind == SourceKind.AMAZON) {
            return 0;
        }
        try {
            S3Request request =
                    S3Request.of("GET", "minio", "admin/v3/get-bucket-quota")
                            .with("bucket", source.name());
            JsonNode quota = Json.MAPPER.readTree(source.client().read(request));
            if (quota.has("quota") || quota.has("size")) {
                // Newer clients set the size, and older ones the quota.
                long sizeBytes = quota.path("size").asLong();
                return sizeBytes > 0 ? sizeBytes : Math.max(0, quota.path("quota").asLong());
            }
            onUnknown.accept(unknown("the response is not MinIO's"));
        } catch (JsonProcessingException e) {
            onUnknown.accept(unknown("the response is not MinIO's"));
        } catch (RejectedRequestException e) {
            if (e.isTransient() && kind == SourceKind.MINIO) {
                throw e;
            }
            onUnknown.accept(unknown("HTTP " + e.status()));
        }
        return 0;
    }

    private static String unknown(String reason) {
        return "the source's quota, if it has one, is not copied (%s). Only MinIO shows it, to a key pair with admin:GetBucketQuota"
                .formatted(reason);
    }
}
