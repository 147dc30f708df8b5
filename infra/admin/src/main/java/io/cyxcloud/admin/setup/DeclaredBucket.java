package io.cyxcloud.admin.setup;

import io.cyxcloud.admin.bucket.BucketApi;
import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.migration.CanonicalSettings;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.s3.lifecycle.core.LifecycleParser;
import io.cyxcloud.s3.policy.core.BucketPolicy;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.protocol.core.XmlElement;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A bucket of a setup. A null setting is left as it is.
 *
 * @param documents see {@link BucketDocuments#of}
 */
record DeclaredBucket(
        String name,
        String location,
        @Nullable Boolean versioning,
        BucketApi.@Nullable QuotaRequest quota,
        Map<String, String> documents) {
    static final String NAME_RULE = "expected 3 to 63 lower-case letters, digits, dots and hyphens";

    private static final String CONFIRM =
            ". To confirm, run 'cyxcloud apply' once with --accept-loss";

    static DeclaredBucket read(SetupNode node) {
        node.require(ObjectNames.isBucketName(node.name()), NAME_RULE);
        node.allow(
                "versioning objectLock quota public policy lifecycle cors tags encryption website notifications");
        Map<String, String> documents = BucketDocuments.of(node);
        Boolean versioning = node.find("versioning").map(SetupNode::flag).orElse(null);
        if (!documents.getOrDefault("object-lock", "").isEmpty()) {
            node.at("versioning")
                    .require(versioning == null || versioning, "objectLock needs versioning");
            versioning = true;
        }
        return new DeclaredBucket(
                node.name(),
                node.location(),
                versioning,
                node.find("quota").map(quota -> quota(node.name(), quota)).orElse(null),
                documents);
    }

    private static BucketApi.QuotaRequest quota(String bucket, SetupNode node) {
        node.require(
                node.value().isObject(), "expected limits such as {size: 10GiB}, or {} for none");
        node.allow("size objects");
        return new BucketApi.QuotaRequest(
                bucket,
                node.find("size").map(SetupNode::sizeBytes).orElse(0L),
                node.find("objects").map(SetupNode::number).orElse(0L));
    }

    void plan(Plan plan, RawS3Client s3, boolean acceptsLoss)
            throws IOException, InterruptedException {
        RemoteBucket bucket = RemoteBucket.current(s3, name);
        boolean exists = bucket.subresource(bucket.request("GET", ""), "location") != null;
        if (!exists) {
            plan.add("create bucket " + name, () -> s3.call(bucket.request("PUT", "")));
        }
        // Read before the settings: another machine may apply them, and then accept objects.
        boolean isGuarded =
                exists
                        && !acceptsLoss
                        && (Objects.equals(versioning, false) || documents.containsKey("lifecycle"))
                        && hasVersions(bucket);
        if (versioning != null && versioning != (exists && bucket.isVersioningEnabled())) {
            plan.require(
                    versioning || !bucket.hasObjectLock(),
                    location,
                    "Object Lock needs versioning");
            plan.require(
                    versioning || !isGuarded,
                    location,
                    "without versioning, writes and deletes can destroy this bucket's objects"
                            + CONFIRM);
            String status = versioning ? "Enabled" : "Suspended";
            plan.add(
                    (versioning ? "enable" : "suspend") + " versioning of bucket " + name,
                    () -> bucket.setVersioning(status));
        }
        if (quota != null && !quota.equals(storedQuota(plan))) {
            plan.add("set quota of bucket " + name, BucketApi.SET_QUOTA, quota);
        }
        if (exists && isPublic(documents.getOrDefault("policy", BucketDocuments.NONE))) {
            XmlElement block = bucket.xml(bucket.request("GET", ""), "publicAccessBlock");
            plan.require(
                    !"true".equals(block.childText("RestrictPublicBuckets")),
                    location,
                    "its public access block keeps the bucket private. Turn off RestrictPublicBuckets, or declare no public policy");
        }
        for (var document : documents.entrySet()) {
            byte[] found =
                    exists
                            ? bucket.subresource(bucket.request("GET", ""), document.getKey())
                            : null;
            planDocument(plan, bucket, document.getKey(), document.getValue(), found, isGuarded);
        }
    }

    private void planDocument(
            Plan plan,
            RemoteBucket bucket,
            String setting,
            String wanted,
            byte @Nullable [] found,
            boolean isGuarded)
            throws IOException {
        String stored =
                found == null ? BucketDocuments.NONE : new String(found, StandardCharsets.UTF_8);
        if (wanted.equals(stored)
                || (setting.equals("policy") && CanonicalSettings.isSamePolicy(wanted, stored))) {
            return;
        }
        String subject = setting + " of bucket " + name;
        if (wanted.equals(BucketDocuments.NONE)) {
            plan.require(
                    !setting.equals("object-lock"), location, "Object Lock cannot be turned off");
            plan.add(
                    "remove " + subject,
                    () -> bucket.client().call(bucket.request("DELETE", "").with(setting, "")));
            return;
        }
        byte[] body = wanted.getBytes(StandardCharsets.UTF_8);
        if (setting.equals("lifecycle") && !expirations(found).containsAll(expirations(body))) {
            plan.require(
                    !isGuarded,
                    location,
                    "a new or changed lifecycle rule can expire this bucket's objects" + CONFIRM);
            subject += " (expires objects)";
        } else if (setting.equals("policy") && isPublic(wanted)) {
            subject += " (public)";
        }
        plan.add(
                (found == null ? "set " : "replace ") + subject,
                () -> bucket.client().call(bucket.request("PUT", "").with(setting, ""), body));
    }

    private boolean isPublic(String policy) {
        return !policy.equals(BucketDocuments.NONE)
                && BucketPolicy.parse(policy.getBytes(StandardCharsets.UTF_8), name).isPublic();
    }

    private BucketApi.QuotaRequest storedQuota(Plan plan) throws IOException, InterruptedException {
        return plan
                .admin
                .call(BucketApi.USAGE, new BucketApi.UsageRequest(List.of(name)))
                .buckets()
                .stream()
                .map(usage ->
                        new BucketApi.QuotaRequest(name, usage.quotaBytes(), usage.quotaObjects()))
                .findFirst()
                .orElse(new BucketApi.QuotaRequest(name, null, null));
    }

    private static boolean hasVersions(RemoteBucket bucket) throws IOException {
        XmlElement page =
                bucket.client()
                        .readXml(
                                bucket.request("GET", "")
                                        .with("versions", "")
                                        .with("max-keys", "1")
                                        .with("encoding-type", "url"));
        return page.child("Version") != null || "true".equals(page.childText("IsTruncated"));
    }

    /** Returns each action that deletes objects, together with its filter. */
    private static Set<List<Object>> expirations(byte @Nullable [] lifecycle) {
        Set<List<Object>> actions = new HashSet<>();
        if (lifecycle != null) {
            for (LifecycleRule rule :
                    new LifecycleParser(UUID::randomUUID)
                            .parse(lifecycle, null, Lifecycle.DAY_MS)
                            .rules()) {
                if (rule.enabled() && rule.expiration() instanceof LifecycleRule.AfterDays days) {
                    actions.add(List.of(rule.filter(), days));
                }
                if (rule.enabled() && rule.noncurrentDays() > 0) {
                    actions.add(
                            List.of(rule.filter(), rule.noncurrentDays(), rule.newerNoncurrent()));
                }
            }
        }
        return actions;
    }
}
