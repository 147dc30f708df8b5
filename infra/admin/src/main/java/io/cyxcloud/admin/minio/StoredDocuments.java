package io.cyxcloud.admin.minio;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.IdentityLimits;
import io.cyxcloud.jobs.migration.core.MinioCaller;
import io.cyxcloud.jobs.migration.core.MinioPolicy;
import io.cyxcloud.jobs.migration.core.SubmittedPolicy;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.util.List;
import java.util.function.Function;

/** Converts between MinIO's policies and stored documents. Thread-safe. */
final class StoredDocuments {
    /** A document, and the policy that clients sent and expect to read back, or empty. */
    record Stored(String document, String source) {}

    /** A document needs a statement. This one has no effect. */
    static final String NOTHING =
            "{\"Statement\":{\"Effect\":\"Allow\",\"Action\":\"none:None\",\"Resource\":\"*\"}}";

    /** Even this policy makes a key restricted, so that it cannot manage its user's other keys. */
    private static final String INHERITED =
            "{\"Statement\":{\"Effect\":\"Allow\",\"Action\":[\"*\",\"admin:*\",\"cyx:*\"],\"Resource\":\"*\"}}";

    private StoredDocuments() {}

    /** Returns the document of a managed policy. Throws if the policy cannot keep its meaning. */
    static Stored ofPolicy(JsonNode policy) {
        MinioPolicy translated = SubmittedPolicy.translate(policy, MinioCaller.USER);
        if (!translated.equals(SubmittedPolicy.translate(policy, MinioCaller.KEY_OF_USER))) {
            throw AdminException.invalid(
                    "aws:principaltype cannot tell a user from its service accounts here: give those their own policies");
        }
        return document(policy, translated, EntityKind.POLICY.documentCharsMax());
    }

    /** Returns the document of a service account. A blank policy inherits the parent's rights. */
    static Stored ofKey(JsonNode given, MinioCaller caller) {
        JsonNode policy = given.isTextual() ? parse(given.asText()) : given;
        if (policy.isNull()
                || policy.isMissingNode()
                || (policy.isObject()
                        && policy.valueStream()
                                .allMatch(one -> one.isEmpty() && one.asText("").isEmpty()))) {
            return new Stored(INHERITED, "");
        }
        return document(
                policy,
                SubmittedPolicy.translate(policy, caller).withBucketListing(),
                IdentityLimits.KEY_POLICY_CHARS_MAX - 2 * ServiceAccounts.LABEL_CHARS_MAX);
    }

    private static Stored document(JsonNode policy, MinioPolicy translated, int charsMax) {
        String plain = translated.statements().isEmpty() ? NOTHING : translated.document();
        if (plain.length() > charsMax) {
            throw AdminException.invalid(
                    "the policy needs %d characters here, and the limit is %d: divide it"
                            .formatted(plain.length(), charsMax));
        }
        String source = policy.toString();
        return new Stored(plain, plain.length() + source.length() > charsMax ? "" : source);
    }

    /** Returns whether a key's document leaves it the S3 rights of its user. */
    static boolean inherits(String document) {
        return document.isEmpty()
                || List.of(statements(INHERITED), statements(MinioNames.ALL_OF_S3))
                        .contains(statements(document));
    }

    /** Merges documents into one policy. Each appears as its source, if it has one. */
    static ObjectNode shown(List<Stored> documents) {
        return shown(documents, StoredDocuments::ofPolicy);
    }

    /** Like {@link #shown(List)}, for documents from another translation. */
    static ObjectNode shown(List<Stored> documents, Function<JsonNode, Stored> translation) {
        ObjectNode policy = MinioCall.object().put("Version", "2012-10-17");
        ArrayNode statements = policy.putArray("Statement");
        documents.stream()
                .map(one -> matchesSource(one, translation) ? one.source() : one.document())
                .filter(text -> !text.equals(NOTHING))
                .forEach(text -> statements.addAll(statements(text)));
        return policy;
    }

    /** The admin API stores any text as a source, which must not hide the real rights. */
    private static boolean matchesSource(Stored stored, Function<JsonNode, Stored> translation) {
        try {
            return !stored.source().isEmpty()
                    && statements(translation.apply(parse(stored.source())).document())
                            .equals(statements(stored.document()));
        } catch (AdminException | IllegalArgumentException | S3Exception _) {
            return false;
        }
    }

    private static List<JsonNode> statements(String document) {
        return MinioPolicy.elements(parse(document).path("Statement"));
    }

    static ObjectNode parse(String document) {
        return (ObjectNode) MinioCall.parse(document.getBytes(UTF_8), ".*");
    }
}
