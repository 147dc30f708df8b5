package io.cyxcloud.admin.bucket;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.s3.policy.core.BucketAccess.Exposure;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The endpoints for bucket usage, quotas and object layouts. */
public final class BucketApi {
    public static final int NAMES_MAX = 100;

    public record UsageRequest(List<String> names) {}

    /** A bucket's size. The count includes every version, and a quota of 0 is no limit. */
    public record Usage(
            String name,
            String owner,
            long sizeBytes,
            long objects,
            long quotaBytes,
            long quotaObjects,
            Exposure exposure) {}

    public record UsageList(List<Usage> buckets) {}

    /** An absent limit keeps its value, and 0 removes it. */
    public record QuotaRequest(String bucket, @Nullable Long sizeBytes, @Nullable Long objects) {}

    /** Selects a version, one of its streams, and the first chunk of a page. */
    public record LayoutRequest(
            String bucket, String key, @Nullable String version, int stream, int chunk) {}

    public static final Endpoint<UsageRequest, UsageList> USAGE =
            Endpoint.get(
                            "getBucketUsage",
                            "/buckets/usage",
                            "admin:GetBucketUsage",
                            UsageRequest.class,
                            UsageList.class,
                            "Return the owner, size, quota and public exposure of up to 100 buckets. Omits those that the caller may not list, unless the action is allowed on them.")
                    .with(Endpoint.Access.OWN);
    public static final Endpoint<QuotaRequest, Usage> SET_QUOTA =
            Endpoint.post(
                            "setBucketQuota",
                            "/buckets/quota",
                            "admin:SetBucketQuota",
                            QuotaRequest.class,
                            Usage.class,
                            "Change a bucket's quota.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<LayoutRequest, JsonNode> LAYOUT =
            Endpoint.get(
                            "getObjectLayout",
                            "/objects/layout",
                            "admin:GetObjectLayout",
                            LayoutRequest.class,
                            JsonNode.class,
                            "Return an object's metadata, its versions, and a page of its chunks with their shards.")
                    .with(Endpoint.Access.RESOURCE);

    private BucketApi() {}
}
