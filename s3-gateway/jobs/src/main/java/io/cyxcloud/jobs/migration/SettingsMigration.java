package io.cyxcloud.jobs.migration;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.copy.Retries;
import io.cyxcloud.jobs.migration.core.PortableLifecycle;
import io.cyxcloud.jobs.migration.core.RunMode;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.s3.cors.core.CorsRules;
import io.cyxcloud.s3.lifecycle.core.LifecycleParser;
import io.cyxcloud.s3.policy.core.BucketPolicy;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
                    "tagging",
                    "cors",
                    "website",
                    "publicAccessBlock",
                    "policy",
                    "lifecycle");

    /** Each names something of the source, such as a queue or a key, if it has such an element. */
    private static final Map<String, Pattern> NOT_COPIED =
            new TreeMap<>(
                    Map.of(
                            "notification",
                            Pattern.compile("\\bEvent="),
                            "replication",
                            Pattern.compile("^Rule"),
                            "logging",
                            Pattern.compile("^LoggingEnabled"),
                            "encryption",
                            Pattern.compile("KMSMasterKeyID="),
                            "acl",
                            Pattern.compile(
                                    "URI=|Permission=(?!FULL_CONTROL)|Grant\\[.*Grant\\[")));

    /** Enables what the source's versions need. */
    void prepare() throws IOException {
        if (source.versioned()) {
            setVersioning("Enabled");
        }
        if (source.locked() && !target.hasObjectLock()) {
            migrate("object-lock");
        }
    }

    /** Also copies every setting but the lifecycle, which must not see partly copied keys. */
    void prepareForClients() throws IOException {
        prepare();
        for (String setting : COPIED) {
            try {
                if (!setting.equals("lifecycle")) {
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
                setVersioning(versioning);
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
        byte[] document = source.subresource(source.request("GET", ""), setting);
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
        if (ledger.readsThrough() && !(setting.equals("lifecycle") && found.isEmpty())) {
            ledger.note(
                    "",
                    "the %s setting has changed since the read-through began".formatted(setting));
            return;
        }
        if (document == null || wanted.isEmpty()) {
            ledger.problem(
                    "",
                    "the %s setting exists only here; remove it unless you want it"
                            .formatted(setting));
            return;
        }
        if (!found.isEmpty()) {
            throw new ProtocolException(
                    "this bucket already has a different one; remove that to copy it");
        }
        if (setting.equals("policy") && mode == RunMode.COPY) {
            migrate("publicAccessBlock"); // Without it, the policy could make the bucket public.
        }
        validate(setting, document);
        if (mode == RunMode.COPY) {
            var _ = target.client().call(target.request("PUT", "").with(setting, ""), document);
        } else {
            reportMissing(setting);
        }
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

    private void setVersioning(String status) throws IOException {
        if (!target.versioning().equals(status)) {
            var _ =
                    target.client()
                            .call(
                                    target.request("PUT", "").with("versioning", ""),
                                    XmlWriter.document("VersioningConfiguration")
                                            .text("Status", status)
                                            .finish()
                                            .getBytes(StandardCharsets.UTF_8));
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
