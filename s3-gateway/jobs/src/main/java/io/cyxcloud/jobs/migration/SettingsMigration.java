package io.cyxcloud.jobs.migration;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.copy.Retries;
import io.cyxcloud.jobs.migration.core.MinioCaller;
import io.cyxcloud.jobs.migration.core.MinioPolicy;
import io.cyxcloud.jobs.migration.core.PortableLifecycle;
import io.cyxcloud.jobs.migration.core.RunMode;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.s3.cors.core.CorsRules;
import io.cyxcloud.s3.encryption.BodyEncryption;
import io.cyxcloud.s3.encryption.core.BucketEncryption;
import io.cyxcloud.s3.encryption.core.BucketProtection;
import io.cyxcloud.s3.encryption.core.RequestedEncryption.SseKms;
import io.cyxcloud.s3.lifecycle.core.LifecycleParser;
import io.cyxcloud.s3.policy.core.BucketPolicy;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares or copies the settings of a bucket. One that the target already has is never replaced.
 * Blocking.
 */
record SettingsMigration(RemoteBucket source, RemoteBucket target, RunMode mode, RunLedger ledger) {
    /** These take effect last, so that no rule expires or publishes a partly copied key. */
    private static final List<String> COPIED =
            List.of(
                    "object-lock",
                    "encryption",
                    "tagging",
                    "cors",
                    "website",
                    "publicAccessBlock",
                    "policy",
                    "lifecycle",
                    "quota");

    /**
     * A read-through gets these at the end of its first run, because they would hinder the copy.
     */
    private static final Set<String> LATE = Set.of("lifecycle", "quota");

    /** Each names something of the source, such as a queue, if it has such an element. */
    private static final Map<String, Pattern> NOT_COPIED =
            new TreeMap<>(
                    Map.of(
                            "notification",
                            Pattern.compile("\\bEvent="),
                            "replication",
                            Pattern.compile("^Rule"),
                            "logging",
                            Pattern.compile("^LoggingEnabled"),
                            "acl",
                            Pattern.compile(
                                    "URI=|Permission=(?!FULL_CONTROL)|Grant\\[.*Grant\\[")));

    /** Enables what the source's versions need. */
    void prepare() throws IOException {
        if (source.versioned()) {
            target.setVersioning("Enabled");
        }
        if (source.locked() && !target.hasObjectLock()) {
            migrate("object-lock");
        }
        try {
            migrate("encryption"); // The copies are encrypted with it.
        } catch (IOException e) {
            if (Retries.isTransient(e)) {
                throw e;
            }
            // finish() reports it.
        }
    }

    /** Also copies every setting but the {@link #LATE} ones. */
    void prepareForClients() throws IOException {
        prepare();
        for (String setting : COPIED) {
            try {
                if (!LATE.contains(setting)) {
                    migrate(setting);
                }
            } catch (ProtocolException | RejectedRequestException e) {
                throw new IOException(notCopied(setting, e), e);
            }
        }
    }

    private static String notCopied(String setting, IOException cause) {
        return "the %s setting is not copied: %s".formatted(setting, cause.getMessage());
    }

    void finish() throws IOException {
        String versioning = source.versioning();
        if (source.versioned() && !versioning.equals(target.versioning())) {
            if (mode == RunMode.COPY) {
                target.setVersioning(versioning);
            } else {
                reportMissing("versioning");
            }
        }
        for (String setting :
                Stream.concat(COPIED.stream(), NOT_COPIED.keySet().stream()).toList()) {
            try {
                migrate(setting);
            } catch (IOException e) {
                if (Retries.isTransient(e)) {
                    throw e;
                }
                ledger.problem("", notCopied(setting, e));
            }
        }
    }

    private void migrate(String setting) throws IOException {
        switch (setting) {
            case "quota" -> migrateQuota();
            case "encryption" -> migrateEncryption();
            default -> migrateDocument(setting);
        }
    }

    private void migrateQuota() throws IOException {
        LocalBucket local = ledger.local().orElse(null);
        if (local == null) {
            return;
        }
        long wantedBytes = SourceQuota.sizeBytesMax(source, text -> ledger.note("", text));
        long foundBytes = local.quota().sizeBytesMax();
        if (wantedBytes == 0 || wantedBytes == foundBytes || !mayCopy("quota", foundBytes > 0)) {
            return;
        }
        if (mode == RunMode.COPY) {
            local.limitSize(wantedBytes);
        } else {
            reportMissing("quota");
        }
    }

    /** Every bucket here has SSE-S3, so only a source that asks for more has a setting to copy. */
    private void migrateEncryption() throws IOException {
        BucketEncryption wanted = encryption(source);
        BucketEncryption found = encryption(target);
        if (wanted.byDefault() instanceof SseKms kms) {
            // MinIO allows this prefix before a key's name.
            String name = kms.name() == null ? null : kms.name().replaceFirst("^arn:aws:kms:", "");
            String needed = Objects.requireNonNullElse(name, BodyEncryption.DEFAULT_KMS_KEY);
            if (ledger.local().filter(local -> local.hasKey(needed)).isPresent()) {
                wanted =
                        new BucketEncryption(
                                new SseKms(name, "", kms.bucketKey()), wanted.blocksCustomerKeys());
            } else if (found.byDefault() instanceof SseKms) {
                ledger.note("", "the default encryption has another key here than " + needed);
                wanted = new BucketEncryption(found.byDefault(), wanted.blocksCustomerKeys());
            } else {
                throw new ProtocolException(
                        "create the encryption key %s here, or give the bucket another SSE-KMS key"
                                .formatted(needed));
            }
        }
        if (wanted.equals(BucketEncryption.NONE)
                || wanted.equals(found)
                || !mayCopy("encryption", !found.equals(BucketEncryption.NONE))) {
            return;
        }
        copy("encryption", CanonicalSettings.document(wanted));
    }

    private static BucketEncryption encryption(RemoteBucket bucket) throws IOException {
        byte[] document = bucket.subresource(bucket.request("GET", ""), "encryption");
        if (document == null || RawS3Client.parse(document).children().isEmpty()) {
            return BucketEncryption.NONE;
        }
        try {
            return BucketProtection.storedEncryption(
                    BucketProtection.encryption(document).getBytes(StandardCharsets.UTF_8));
        } catch (S3Exception e) {
            throw new ProtocolException(e.text());
        }
    }

    /** Returns whether a setting that differs is to be copied, or else reports the difference. */
    private boolean mayCopy(String setting, boolean isSetHere) throws ProtocolException {
        if (isLeftToClients(setting, isSetHere)) {
            return false;
        }
        requireUnset(isSetHere);
        return true;
    }

    private static void requireUnset(boolean isSetHere) throws ProtocolException {
        if (isSetHere) {
            throw new ProtocolException(
                    "this bucket already has a different one; remove that to copy it");
        }
    }

    private boolean isLeftToClients(String setting, boolean isSetHere) {
        boolean isLeft = ledger.readsThrough() && (isSetHere || !LATE.contains(setting));
        if (isLeft) {
            ledger.note(
                    "",
                    "the %s setting has changed since the read-through began".formatted(setting));
        }
        return isLeft;
    }

    private void migrateDocument(String setting) throws IOException {
        byte[] document = source.subresource(source.request("GET", ""), setting);
        if (setting.equals("policy") && document != null) {
            SourceKind kind = SourceKind.of(source);
            if (kind == SourceKind.UNKNOWN) {
                requireOwnPolicy();
                return;
            }
            document = kind == SourceKind.MINIO ? translatedPolicy(document) : document;
        }
        if (document != null && setting.equals("lifecycle")) {
            document = portableLifecycle(document);
        }
        Set<String> wanted = canonical(setting, document);
        Pattern foreign = NOT_COPIED.get(setting);
        if (foreign != null) {
            if (wanted.stream().anyMatch(foreign.asPredicate())) {
                ledger.note(
                        "",
                        "the %s setting refers to the source's resources, and is not copied"
                                .formatted(setting));
            }
            return;
        }

        Set<String> found =
                canonical(setting, target.subresource(target.request("GET", ""), setting));
        if (found.equals(wanted)) {
            return;
        }
        if (isLeftToClients(setting, !found.isEmpty())) {
            return;
        }
        if (document == null || wanted.isEmpty()) {
            ledger.problem(
                    "",
                    "the %s setting exists only here; remove it unless you want it"
                            .formatted(setting));
            return;
        }
        requireUnset(!found.isEmpty());
        if (setting.equals("policy") && mode == RunMode.COPY) {
            migrate("publicAccessBlock"); // Without it, the policy could make the bucket public.
        }
        validate(setting, document);
        copy(setting, document);
    }

    private void copy(String setting, byte[] document) throws IOException {
        if (mode == RunMode.COPY) {
            var _ = target.client().call(target.request("PUT", "").with(setting, ""), document);
        } else {
            reportMissing(setting);
        }
    }

    /** The same document can grant more here than in a store that we do not know. */
    private void requireOwnPolicy() throws IOException {
        if (target.subresource(target.request("GET", ""), "policy") == null) {
            throw new ProtocolException(
                    "the source's software is unknown, and stores read policies differently. Review the policy and set it on this bucket yourself");
        }
        ledger.note("", "the policy is not compared, because the source's software is unknown");
    }

    /** Returns a policy that means here what MinIO's means there; null if that is nothing. */
    private byte @Nullable [] translatedPolicy(byte[] document) throws IOException {
        MinioPolicy policy;
        try {
            policy =
                    MinioPolicy.translate(
                            Json.MAPPER.readTree(document), MinioCaller.anonymous(target.name()));
        } catch (JsonProcessingException e) {
            throw new ProtocolException("it is not valid JSON");
        } catch (IllegalArgumentException e) {
            throw new ProtocolException(e.getMessage());
        }
        ledger.note("", "as in MinIO, the policy applies only to anonymous requests");
        MinioPolicy.COMMON_DIFFERENCES.forEach(text -> ledger.note("", text));
        policy.losses().forEach(loss -> ledger.note("", "the policy " + loss));
        return policy.statements().isEmpty()
                ? null
                : policy.document().getBytes(StandardCharsets.UTF_8);
    }

    private byte @Nullable [] portableLifecycle(byte[] document) throws IOException {
        var portable =
                PortableLifecycle.of(
                        RawS3Client.parse(document), new String(document, StandardCharsets.UTF_8));
        portable.losses().forEach(loss -> ledger.problem("", "the lifecycle setting, " + loss));
        String text = portable.document();
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    private void reportMissing(String setting) {
        if (mode == RunMode.DRY_RUN) {
            ledger.planned("", "copy the " + setting + " setting");
        } else {
            ledger.problem("", "the " + setting + " setting is missing");
        }
    }

    /** Lets a dry run find the extensions of other stores. */
    private void validate(String setting, byte[] document) throws ProtocolException {
        try {
            var _ =
                    switch (setting) {
                        case "policy" -> BucketPolicy.parse(document, target.name());
                        case "cors" -> CorsRules.parse(document);
                        case "lifecycle" ->
                                new LifecycleParser(UUID::randomUUID)
                                        .parse(document, null, Duration.ofDays(1).toMillis());
                        default -> document;
                    };
        } catch (S3Exception e) {
            throw new ProtocolException(e.text());
        }
    }

    private static Set<String> canonical(String setting, byte @Nullable [] document)
            throws IOException {
        if (document == null) {
            return Set.of();
        }
        try {
            return setting.equals("policy")
                    ? Set.of(CanonicalSettings.of(Json.MAPPER.readTree(document)))
                    : CanonicalSettings.of(RawS3Client.parse(document));
        } catch (JsonProcessingException e) {
            throw new ProtocolException("it is not valid JSON");
        }
    }
}
