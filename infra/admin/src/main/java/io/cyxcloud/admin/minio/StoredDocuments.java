package io.cyxcloud.admin.minio;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.IdentityLimits;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.jobs.migration.core.MinioCaller;
import io.cyxcloud.jobs.migration.core.MinioPolicy;
import io.cyxcloud.jobs.migration.core.SubmittedPolicy;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts between MinIO's policies and stored documents. Clients expect to read back what they
 * sent, so a document's Id keeps that, as JSON. It has no part in authorization. Thread-safe.
 */
final class StoredDocuments {
    private static final Logger LOG = LoggerFactory.getLogger(StoredDocuments.class);
    private static final String ID_PREFIX = "MinIO ";

    /** A document needs a statement. This one has no effect. */
    static final String NOTHING =
            "{\"Statement\":{\"Effect\":\"Allow\",\"Action\":\"none:None\",\"Resource\":\"*\"}}";

    /** Even this policy makes a key restricted, so that it cannot manage its user's other keys. */
    private static final String INHERITED =
            "{\"Statement\":{\"Effect\":\"Allow\",\"Action\":[\"*\",\"admin:*\",\"cyx:*\"],\"Resource\":\"*\"}}";

    private StoredDocuments() {}

    /** Returns the document of a managed policy. Throws if the policy cannot keep its meaning. */
    static String ofPolicy(String name, JsonNode policy) {
        MinioPolicy translated = SubmittedPolicy.translate(policy, MinioCaller.USER);
        if (!translated.equals(SubmittedPolicy.translate(policy, MinioCaller.KEY_OF_USER))) {
            throw AdminException.invalid(
                    "aws:principaltype cannot tell a user from its service accounts here: give those their own policies");
        }
        return document(name, policy, translated, EntityKind.POLICY.documentCharsMax());
    }

    /** Returns the document of a service account. A blank policy inherits the parent's rights. */
    static String ofKey(String accessKey, JsonNode given, MinioCaller caller) {
        JsonNode policy = given.isTextual() ? parse(given.asText()) : given;
        if (policy.isNull()
                || policy.isMissingNode()
                || (policy.isObject()
                        && policy.valueStream()
                                .allMatch(one -> one.isEmpty() && one.asText("").isEmpty()))) {
            return INHERITED;
        }
        return document(
                accessKey,
                policy,
                SubmittedPolicy.translate(policy, caller).withBucketListing(),
                IdentityLimits.KEY_POLICY_CHARS_MAX);
    }

    private static String document(
            String name, JsonNode policy, MinioPolicy translated, int charsMax) {
        String plain = translated.statements().isEmpty() ? NOTHING : translated.document();
        if (plain.length() > charsMax) {
            throw AdminException.invalid(
                    "the policy needs %d characters here, and the limit is %d: divide it"
                            .formatted(plain.length(), charsMax));
        }
        translated
                .losses()
                .forEach(loss ->
                        LOG.warn(
                                "the policy {} is stricter than in MinIO: it {}",
                                Json.text(name),
                                loss));
        String noted =
                withNotes(
                        plain,
                        MinioCall.object().put("digest", digest(plain)).set("policy", policy));
        return noted.length() > charsMax ? plain : noted;
    }

    /** Returns whether a key's document leaves it the S3 rights of its user. */
    static boolean inherits(String document) {
        return document.isEmpty()
                || List.of(digest(INHERITED), digest(MinioNames.ALL_OF_S3))
                        .contains(digest(document));
    }

    /** Returns a key's or policy's document with more notes in its Id. */
    static String withNotes(String document, ObjectNode more) {
        return more.isEmpty()
                ? document
                : parse(document.isEmpty() ? INHERITED : document)
                        .put("Id", ID_PREFIX + notes(document).setAll(more))
                        .toString();
    }

    static ObjectNode notes(String document) {
        String id = document.isEmpty() ? "" : parse(document).path("Id").asText();
        try {
            return id.startsWith(ID_PREFIX)
                    ? parse(id.substring(ID_PREFIX.length()))
                    : MinioCall.object();
        } catch (AdminException e) {
            return MinioCall.object(); // Another API has set this Id.
        }
    }

    /**
     * Merges documents into one policy. Each appears as it was sent, unless it was edited since.
     */
    static ObjectNode shown(List<String> documents) {
        ObjectNode policy = MinioCall.object().put("Version", "2012-10-17");
        ArrayNode statements = policy.putArray("Statement");
        for (String document : documents) {
            JsonNode notes = notes(document);
            boolean isCurrent = notes.path("digest").asText().equals(digest(document));
            if (!document.equals(NOTHING)) {
                statements.addAll(
                        MinioPolicy.elements(
                                (isCurrent ? notes.path("policy") : parse(document))
                                        .path("Statement")));
            }
        }
        return policy;
    }

    private static String digest(String document) {
        return MessageDigests.sha256Hex(parse(document).path("Statement").toString());
    }

    static ObjectNode parse(String document) {
        return (ObjectNode) MinioCall.parse(document.getBytes(UTF_8), ".*");
    }
}
