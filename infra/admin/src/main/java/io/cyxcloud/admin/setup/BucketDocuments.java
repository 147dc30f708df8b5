package io.cyxcloud.admin.setup;

import io.cyxcloud.admin.identity.PolicyTemplates;
import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.jobs.migration.CanonicalSettings;
import io.cyxcloud.s3.cors.core.CorsRules;
import io.cyxcloud.s3.encryption.core.BucketEncryption;
import io.cyxcloud.s3.encryption.core.BucketProtection;
import io.cyxcloud.s3.encryption.core.RequestedEncryption;
import io.cyxcloud.s3.lifecycle.core.LifecycleFormatter;
import io.cyxcloud.s3.lifecycle.core.LifecycleParser;
import io.cyxcloud.s3.lock.core.LockParser;
import io.cyxcloud.s3.notification.core.NotificationFormatter;
import io.cyxcloud.s3.notification.core.NotificationParser;
import io.cyxcloud.s3.policy.core.BucketPolicy;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.tagging.core.Tagging;
import io.cyxcloud.s3.website.core.WebsiteParser;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;

/**
 * Translates a bucket's declared settings to S3 documents. The gateway's own parsers validate them,
 * and give them the form that a GET returns.
 */
final class BucketDocuments {
    /** Stands for a setting that is to be removed. */
    static final String NONE = "";

    private BucketDocuments() {}

    /** Returns the documents by subresource. The policy is last, as it may deny later changes. */
    static Map<String, String> of(SetupNode bucket) {
        Map<String, String> all = new LinkedHashMap<>();
        bucket.find("objectLock").ifPresent(node -> all.put("object-lock", objectLock(node)));
        bucket.find("encryption").ifPresent(node -> all.put("encryption", encryption(node)));
        bucket.find("tags").ifPresent(node -> all.put("tagging", tags(node)));
        bucket.find("cors").ifPresent(node -> all.put("cors", cors(node)));
        bucket.find("website").ifPresent(node -> all.put("website", website(node)));
        bucket.find("lifecycle").ifPresent(node -> all.put("lifecycle", lifecycle(node)));
        bucket.find("notifications")
                .ifPresent(node -> all.put("notification", notifications(node)));
        bucket.find("public")
                .ifPresent(node -> all.put("policy", publicPolicy(node, bucket.name())));
        bucket.find("policy")
                .ifPresent(node -> {
                    node.require(!all.containsKey("policy"), "give either public or policy");
                    var _ =
                            normalize(
                                    node,
                                    node.json(),
                                    bytes -> BucketPolicy.parse(bytes, bucket.name()).toString());
                    all.put("policy", node.json());
                });
        return all;
    }

    private static String objectLock(SetupNode lock) {
        if (!lock.value().isObject()) {
            return lock.flag() ? LockParser.configurationDocument(null) : NONE;
        }
        lock.allow("mode days years");
        lock.require(
                lock.at("days").isGiven() != lock.at("years").isGiven(),
                "give either days or years");
        XmlWriter xml =
                XmlWriter.document("ObjectLockConfiguration").text("ObjectLockEnabled", "Enabled");
        xml.open("Rule")
                .open("DefaultRetention")
                .text("Mode", lock.at("mode").oneOf("GOVERNANCE", "COMPLIANCE"));
        lock.find("days").ifPresent(days -> xml.text("Days", days.number()));
        lock.find("years").ifPresent(years -> xml.text("Years", years.number()));
        return normalize(
                lock,
                xml.finish(),
                bytes -> LockParser.configurationDocument(LockParser.configuration(bytes)));
    }

    private static String encryption(SetupNode node) {
        node.require(node.value().isObject(), "expected {key: NAME} for SSE-KMS, or {} for SSE-S3");
        node.allow("key blockCustomerKeys");
        return BucketProtection.encryption(
                CanonicalSettings.document(
                        new BucketEncryption(
                                node.at("key").isGiven()
                                        ? new RequestedEncryption.SseKms(
                                                node.at("key").text(), "", false)
                                        : new RequestedEncryption.SseS3(),
                                node.find("blockCustomerKeys")
                                        .map(SetupNode::flag)
                                        .orElse(false))));
    }

    private static String tags(SetupNode node) {
        Map<String, String> tags = new TreeMap<>();
        node.entries().forEach(tag -> tags.put(tag.name(), tag.text()));
        return tags.isEmpty()
                ? NONE
                : normalize(
                        node,
                        Tagging.document(tags),
                        bytes -> Tagging.document(Tagging.parse(bytes, Tagging.BUCKET_TAGS_MAX)));
    }

    private static String cors(SetupNode rules) {
        XmlWriter xml = XmlWriter.document("CORSConfiguration");
        for (SetupNode rule : rules.items()) {
            rule.allow("origins methods headers exposeHeaders maxAgeSeconds");
            xml.open("CORSRule");
            nonEmpty(rule.at("origins")).forEach(text -> xml.text("AllowedOrigin", text));
            nonEmpty(rule.at("methods")).forEach(text -> xml.text("AllowedMethod", text));
            rule.at("headers").texts().forEach(text -> xml.text("AllowedHeader", text));
            rule.at("exposeHeaders").texts().forEach(text -> xml.text("ExposeHeader", text));
            rule.find("maxAgeSeconds").ifPresent(age -> xml.text("MaxAgeSeconds", age.number()));
            xml.close();
        }
        return rules.items().isEmpty()
                ? NONE
                : normalize(rules, xml.finish(), bytes -> CorsRules.parse(bytes).document());
    }

    private static String website(SetupNode site) {
        if (site.entries().isEmpty()) {
            return NONE;
        }
        site.allow("index error");
        XmlWriter xml = XmlWriter.document("WebsiteConfiguration");
        xml.open("IndexDocument").text("Suffix", site.at("index").text()).close();
        site.find("error").ifPresent(key -> xml.open("ErrorDocument").text("Key", key.text()));
        return normalize(site, xml.finish(), WebsiteParser::check);
    }

    private static String lifecycle(SetupNode rules) {
        XmlWriter xml = XmlWriter.document("LifecycleConfiguration");
        for (SetupNode rule : rules.items()) {
            rule.allow(
                    "id prefix tags expireDays expireDeleteMarkers expireNoncurrentDays keepNoncurrent abortUploadsDays transitionDays");
            xml.open("Rule").text("ID", id(rule)).text("Status", "Enabled");
            lifecycleFilter(rule, xml);
            lifecycleActions(rule, xml);
            xml.close();
        }
        var parser = new LifecycleParser(UUID::randomUUID);
        return rules.items().isEmpty()
                ? NONE
                : normalize(
                        rules,
                        xml.finish(),
                        bytes ->
                                LifecycleFormatter.document(
                                        parser.parse(bytes, null, Lifecycle.DAY_MS)));
    }

    private static void lifecycleFilter(SetupNode rule, XmlWriter xml) {
        String prefix = rule.find("prefix").map(SetupNode::text).orElse("");
        List<SetupNode> tags = rule.at("tags").entries();
        if (tags.isEmpty()) {
            xml.open("Filter").text("Prefix", prefix).close();
            return;
        }
        xml.open("Filter").open("And").text("Prefix", prefix);
        tags.forEach(
                tag -> xml.open("Tag").text("Key", tag.name()).text("Value", tag.text()).close());
        xml.close().close();
    }

    private static void lifecycleActions(SetupNode rule, XmlWriter xml) {
        rule.find("expireDays")
                .ifPresent(days -> xml.open("Expiration").text("Days", days.number()).close());
        if (rule.find("expireDeleteMarkers").map(SetupNode::flag).orElse(false)) {
            rule.require(
                    !rule.at("expireDays").isGiven(),
                    "give either expireDays or expireDeleteMarkers");
            xml.open("Expiration").text("ExpiredObjectDeleteMarker", true).close();
        }
        if (rule.at("expireNoncurrentDays").isGiven() || rule.at("keepNoncurrent").isGiven()) {
            xml.open("NoncurrentVersionExpiration")
                    .text("NoncurrentDays", rule.at("expireNoncurrentDays").number());
            rule.find("keepNoncurrent")
                    .ifPresent(count -> xml.text("NewerNoncurrentVersions", count.number()));
            xml.close();
        }
        rule.find("abortUploadsDays")
                .ifPresent(days ->
                        xml.open("AbortIncompleteMultipartUpload")
                                .text("DaysAfterInitiation", days.number())
                                .close());
        for (SetupNode days : rule.at("transitionDays").entries()) {
            xml.open("Transition")
                    .text("Days", days.number())
                    .text("StorageClass", days.name())
                    .close();
        }
    }

    private static String notifications(SetupNode rules) {
        XmlWriter xml = XmlWriter.document("NotificationConfiguration");
        for (SetupNode rule : rules.items()) {
            rule.allow("id target events prefix suffix minioFormat");
            String target = rule.at("target").text();
            boolean isMinio = rule.find("minioFormat").map(SetupNode::flag).orElse(false);
            xml.open("QueueConfiguration")
                    .text("Id", id(rule))
                    .text(
                            "Queue",
                            isMinio
                                    ? "arn:minio:sqs::" + target + ":webhook"
                                    : "arn:aws:sqs:::" + target);
            nonEmpty(rule.at("events")).forEach(event -> xml.text("Event", event));
            xml.open("Filter").open("S3Key");
            for (String name : List.of("prefix", "suffix")) {
                rule.find(name)
                        .ifPresent(part ->
                                xml.open("FilterRule")
                                        .text("Name", name)
                                        .text("Value", part.text())
                                        .close());
            }
            xml.close().close().close();
        }
        var parser = new NotificationParser(_ -> true, UUID::randomUUID);
        return normalize(
                rules, xml.finish(), bytes -> NotificationFormatter.document(parser.parse(bytes)));
    }

    private static String publicPolicy(SetupNode node, String bucket) {
        return node.flag() ? PolicyTemplates.publicDownloads(bucket).document() : NONE;
    }

    /** The gateway would give a rule without an id a different one each time. */
    private static String id(SetupNode rule) {
        return rule.find("id")
                .map(SetupNode::text)
                .filter(id -> !id.isEmpty())
                .orElse("rule-" + rule.name());
    }

    private static List<String> nonEmpty(SetupNode list) {
        list.require(!list.value().isEmpty(), "expected a list with at least one item");
        return list.texts();
    }

    private static String normalize(
            SetupNode node, String document, Function<byte[], String> parser) {
        return node.parse(document.getBytes(StandardCharsets.UTF_8), parser, document);
    }
}
