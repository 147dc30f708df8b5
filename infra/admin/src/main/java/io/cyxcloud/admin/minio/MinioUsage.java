package io.cyxcloud.admin.minio;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.admin.AdminService;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.bucket.BucketApi;
import io.cyxcloud.admin.bucket.S3Permissions;
import io.cyxcloud.admin.cluster.ClusterApi;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.Reply;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** Quotas, the sizes of buckets, and the state of the machines. Object counts include versions. */
final class MinioUsage {
    /** These calls have no pages, and each bucket takes several queries. */
    private static final int BUCKETS_MAX = 1_000;

    private MinioUsage() {}

    static Reply setQuota(MinioCall call) throws IOException, InterruptedException {
        JsonNode body = call.body("quota|size|quotatype");
        if (!body.path("quotatype").asText("").matches("|hard")
                || Stream.of("size", "quota")
                        .anyMatch(field -> !body.path(field).toString().matches("\\d{0,18}"))) {
            throw AdminException.invalid("give a hard quota as a number of bytes");
        }
        // Newer clients set the size, and older ones the quota.
        long sizeBytes = body.path(body.path("size").asLong() > 0 ? "size" : "quota").asLong();
        String bucket = call.parameter("bucket");
        Long objectCount = sizeBytes == 0 ? 0L : null; // 'mc quota clear' sends the size 0
        try {
            var _ =
                    call.call(
                            BucketApi.SET_QUOTA,
                            new BucketApi.QuotaRequest(bucket, sizeBytes, objectCount));
        } catch (AdminException e) {
            throw e.status() == 404 ? S3Error.NO_SUCH_BUCKET.failure() : e;
        }
        return MinioCall.OK;
    }

    static Reply quota(MinioCall call) throws IOException, InterruptedException {
        String bucket = call.parameter("bucket");
        if (call.cluster.metadata().bucket(bucket).isEmpty()) {
            throw S3Error.NO_SUCH_BUCKET.failure();
        }
        return MinioCall.json(
                quota(
                        call.visible(
                                usage(call, Stream.of(bucket)).get(bucket),
                                BucketApi.USAGE.action())));
    }

    private static ObjectNode quota(BucketApi.Usage usage) {
        ObjectNode quota =
                MinioCall.object().put("quota", usage.quotaBytes()).put("size", usage.quotaBytes());
        return usage.quotaBytes() == 0 ? quota : quota.put("quotatype", "hard");
    }

    static Reply account(MinioCall call) throws IOException, InterruptedException {
        Credential credential = call.caller.credential();
        if (credential.session() != null || call.parameters("prefix-usage").contains("true")) {
            throw new MinioException(
                    501,
                    "NotImplemented",
                    "There is no account information for temporary keys or by prefix. Use 'cyxcloud du'.");
        }
        ObjectNode account = MinioCall.object().put("AccountName", call.callerName());
        account.set(
                "Policy",
                credential.root()
                        ? MinioPolicies.builtIn("consoleAdmin")
                        : ServiceAccounts.policy(
                                call,
                                credential.userName(),
                                call.identities
                                        .credentials()
                                        .stored(credential.accessKey())
                                        .orElseThrow(S3Error.INVALID_ACCESS_KEY_ID::failure)
                                        .limits()));
        ArrayNode buckets = account.putArray("Buckets");
        List<BucketRow> rows = buckets(call);
        Map<String, BucketApi.Usage> sizes =
                AdminService.permits(call.caller, BucketApi.USAGE)
                        ? usage(call, rows.stream().map(BucketRow::name))
                        : Map.of();
        for (BucketRow row : rows) {
            S3Permissions permissions = S3Permissions.of(call.cluster, call.caller, row);
            boolean reads = permissions.mayList("");
            boolean writes = permissions.allows(Action.PUT_OBJECT, "");
            if (reads || writes) {
                ObjectNode bucket =
                        buckets.addObject()
                                .put("name", row.name())
                                .put("created", IsoTime.format(row.createdMs()));
                bucket.putObject("access").put("read", reads).put("write", writes);
                BucketApi.Usage usage = sizes.get(row.name());
                if (usage != null) {
                    bucket.put("size", usage.sizeBytes()).put("objects", usage.objects());
                }
            }
        }
        return MinioCall.json(account);
    }

    static Reply data(MinioCall call) throws IOException, InterruptedException {
        call.requireAny(BucketApi.USAGE);
        ObjectNode data = MinioCall.object().put("lastUpdate", IsoTime.format(call.caller.nowMs()));
        ObjectNode buckets = data.putObject("bucketsUsageInfo");
        for (BucketApi.Usage usage :
                usage(call, buckets(call).stream().map(BucketRow::name)).values()) {
            buckets.putObject(usage.name())
                    .put("size", usage.sizeBytes())
                    .put("objectsCount", usage.objects())
                    .put("versionsCount", usage.objects());
        }
        return MinioCall.json(
                data.put("bucketsCount", buckets.size())
                        .put("objectsCount", sum(buckets, "objectsCount"))
                        .put("objectsTotalSize", sum(buckets, "size")));
    }

    private static long sum(JsonNode items, String field) {
        return items.valueStream().mapToLong(item -> item.path(field).asLong()).sum();
    }

    /** Returns the usage by name, for the buckets of which the caller may see it. */
    private static Map<String, BucketApi.Usage> usage(MinioCall call, Stream<String> buckets)
            throws IOException, InterruptedException {
        Map<String, BucketApi.Usage> all = new TreeMap<>();
        for (List<String> names :
                buckets.gather(Gatherers.windowFixed(BucketApi.NAMES_MAX)).toList()) {
            call.call(BucketApi.USAGE, new BucketApi.UsageRequest(names))
                    .buckets()
                    .forEach(usage -> all.put(usage.name(), usage));
        }
        return all;
    }

    /** Returns the buckets of the caller's account, whether or not it may use them. */
    private static List<BucketRow> buckets(MinioCall call)
            throws IOException, InterruptedException {
        if (call.caller.isDenied("s3:ListAllMyBuckets", PolicyRequest.arn("*"))) {
            throw call.caller.denial("s3:ListAllMyBuckets", "*");
        }
        Credential credential = call.caller.credential();
        var query =
                new FindBuckets(
                        "", "", credential.root() ? null : credential.account(), BUCKETS_MAX + 1);
        List<BucketRow> rows = call.cluster.metadata().buckets(query).rows();
        if (rows.size() > BUCKETS_MAX) {
            throw AdminException.invalid(
                    "this call covers up to "
                            + BUCKETS_MAX
                            + " buckets. Use 'cyxcloud bucket quota'");
        }
        return rows;
    }

    /** There are no remote tiers: all storage classes are on the cluster's own disks. */
    static Reply tiers(MinioCall call) {
        call.requireAny(ClusterApi.STATUS);
        return MinioCall.json(List.of());
    }

    static Reply servers(MinioCall call) throws IOException, InterruptedException {
        call.requireAny(ClusterApi.STATUS);
        return MinioCall.json(
                servers(LocalConsole.status(call.cluster.context(), call.caller))
                        .put("region", call.cluster.config().gateway().region()));
    }

    /** Shows the cluster as one erasure set, whose parity is the number of disks that may fail. */
    static ObjectNode servers(JsonNode status) {
        JsonNode disks = status.path("disks");
        JsonNode stored = status.path("stored");
        if (disks.isEmpty() || !stored.isObject()) {
            throw AdminException.unavailable("the status is not known yet. See 'cyxcloud status'");
        }
        Map<String, ObjectNode> servers = new TreeMap<>();
        ObjectNode network = MinioCall.object();
        int onlineCount = 0;
        for (int index = 0; index < disks.size(); index++) {
            JsonNode disk = disks.path(index);
            boolean online =
                    DiskHealth.valueOf(disk.path("health").asText().toUpperCase(Locale.ROOT))
                            .isResponsive();
            String machine = disk.path("machine").asText();
            ObjectNode server =
                    servers.computeIfAbsent(
                            machine,
                            _ ->
                                    MinioCall.object()
                                            .put("endpoint", machine)
                                            .put("state", "offline")
                                            .put("poolNumber", 1)
                                            .set("network", network));
            if (online) {
                onlineCount++;
                long nowMs = status.path("atMs").asLong();
                server.put("state", "online")
                        .put("version", "CyxCloud " + disk.path("version").asText())
                        .put("uptime", (nowMs - disk.path("startedMs").asLong(nowMs)) / 1_000);
            }
            network.set(machine, server.path("state"));
            long totalBytes = disk.path("capacityBytes").asLong();
            long usedBytes = disk.path("usedBytes").asLong();
            server.withArrayProperty("drives")
                    .addObject()
                    .put("endpoint", disk.path("id").asText())
                    .put("state", online ? "ok" : "offline")
                    .put("totalspace", totalBytes)
                    .put("usedspace", usedBytes)
                    .put("availspace", Math.max(0, totalBytes - usedBytes))
                    .put("pool_index", 0)
                    .put("set_index", 0)
                    .put("disk_index", index);
        }
        ObjectNode info = MinioCall.object().put("mode", "online");
        info.putArray("servers").addAll(servers.values());
        info.putObject("buckets").set("count", stored.path("buckets"));
        info.putObject("objects").set("count", stored.path("objects"));
        info.putObject("usage").set("size", stored.path("bytes"));
        info.putObject("backend")
                .put("backendType", "Erasure")
                .put("onlineDisks", onlineCount)
                .put("offlineDisks", disks.size() - onlineCount)
                .put(
                        "standardSCParity",
                        Math.max(0, status.at("/protection/disks/dataSurvives").asInt()))
                .putPOJO("totalSets", List.of(1))
                .putPOJO("totalDrivesPerSet", List.of(disks.size()));
        info.putObject("pools")
                .putObject("0")
                .putObject("0")
                .put("rawUsage", sum(disks, "usedBytes"))
                .put("rawCapacity", sum(disks, "capacityBytes"));
        return info;
    }
}
