package io.cyxcloud.s3.auth;

import static io.cyxcloud.s3.policy.core.ConditionKey.INVENTORY_FIELDS;
import static io.cyxcloud.s3.policy.core.ConditionKey.LOCATION_CONSTRAINT;
import static io.cyxcloud.s3.policy.core.ConditionKey.LOCK_LEGAL_HOLD;
import static io.cyxcloud.s3.policy.core.ConditionKey.REQUEST_OBJECT_TAG;
import static io.cyxcloud.s3.policy.core.ConditionKey.REQUEST_OBJECT_TAG_KEYS;
import static io.cyxcloud.s3.policy.core.ConditionKey.REQUEST_TAG;
import static io.cyxcloud.s3.policy.core.ConditionKey.SERVER_SIDE_ENCRYPTION;
import static io.cyxcloud.s3.policy.core.ConditionKey.SERVER_SIDE_ENCRYPTION_KEY;
import static io.cyxcloud.s3.policy.core.ConditionKey.TAG_KEYS;

import io.cyxcloud.s3.lock.core.LockParser;
import io.cyxcloud.s3.operations.core.S3Api;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.ConditionKey;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.tagging.core.Tagging;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The condition key values that come from a request's XML document. A permission with such keys is
 * evaluated twice: without them before the body is read, and with them before it takes effect.
 *
 * @param pending whether the document has yet to be read
 * @param values the values of the keys that have one
 * @param tags the tags in the document
 * @param inventoryFields the optional fields of an inventory configuration
 */
public record DocumentValues(
        boolean pending,
        Map<ConditionKey, String> values,
        Map<String, String> tags,
        List<String> inventoryFields) {
    static final DocumentValues PENDING = new DocumentValues(true, Map.of(), Map.of(), List.of());

    /** Returns the values of a document that has no tags or lists. */
    public static DocumentValues of(Map<ConditionKey, String> values) {
        return new DocumentValues(false, values, Map.of(), List.of());
    }

    /** Returns the values of a document that has only tags. */
    public static DocumentValues ofTags(Map<String, String> tags) {
        return new DocumentValues(false, Map.of(), tags, List.of());
    }

    /** Returns the keys that an action takes from the document of this request. */
    static Set<ConditionKey> keys(Action action, RequestHead head) {
        return switch (action) {
            case PUT_OBJECT_TAGGING, PUT_OBJECT_VERSION_TAGGING ->
                    only(head, "tagging", Set.of(REQUEST_OBJECT_TAG, REQUEST_OBJECT_TAG_KEYS));
            case PUT_OBJECT_RETENTION -> only(head, "retention", LockConditionValues.KEYS);
            case PUT_OBJECT_LEGAL_HOLD -> only(head, "legal-hold", Set.of(LOCK_LEGAL_HOLD));
            case PUT_INVENTORY_CONFIGURATION -> only(head, "inventory", Set.of(INVENTORY_FIELDS));
            case UPDATE_OBJECT_ENCRYPTION ->
                    Set.of(SERVER_SIDE_ENCRYPTION, SERVER_SIDE_ENCRYPTION_KEY);
            case CREATE_BUCKET -> Set.of(LOCATION_CONSTRAINT, REQUEST_TAG, TAG_KEYS);
            case TAG_RESOURCE -> Set.of(REQUEST_TAG, TAG_KEYS);
            default -> Set.of();
        };
    }

    private static Set<ConditionKey> only(
            RequestHead head, String subresource, Set<ConditionKey> keys) {
        return head.method().equals("PUT") && subresource.equals(S3Api.subresource(head.query()))
                ? keys
                : Set.of();
    }

    /**
     * Reads the values for an action that has {@link #keys}, with the parsers that the handlers
     * use.
     *
     * @param root the name of the document's root element
     * @param nowMs the request time in Unix ms
     * @throws io.cyxcloud.s3.protocol.core.S3Exception if the document is invalid
     */
    static DocumentValues parse(Action action, String root, byte[] document, long nowMs) {
        if (document.length == 0) {
            return of(Map.of());
        }
        return switch (action) {
            case PUT_OBJECT_TAGGING, PUT_OBJECT_VERSION_TAGGING ->
                    ofTags(Tagging.parse(document, Tagging.OBJECT_TAGS_MAX));
            case PUT_OBJECT_RETENTION ->
                    of(LockConditionValues.of(LockParser.retention(document, nowMs), nowMs));
            case PUT_OBJECT_LEGAL_HOLD ->
                    of(Map.of(LOCK_LEGAL_HOLD, LockParser.legalHold(document) ? "ON" : "OFF"));
            case PUT_INVENTORY_CONFIGURATION -> ofInventory(XmlElement.parse(document, root));
            case UPDATE_OBJECT_ENCRYPTION -> ofEncryption(XmlElement.parse(document, root));
            case CREATE_BUCKET, TAG_RESOURCE -> ofBucket(XmlElement.parse(document, root));
            default -> throw new IllegalArgumentException(action + " has no document");
        };
    }

    private static DocumentValues ofInventory(XmlElement root) {
        XmlElement fields = root.child("OptionalFields");
        List<XmlElement> listed = fields == null ? List.of() : fields.all("Field");
        List<String> names = listed.stream().map(field -> field.text().strip()).distinct().toList();
        return new DocumentValues(false, Map.of(), Map.of(), names);
    }

    private static DocumentValues ofEncryption(XmlElement root) {
        XmlElement kms = root.child("SSE-KMS");
        String key = kms == null ? null : kms.childText("KMSKeyArn");
        return of(
                key == null
                        ? Map.of()
                        : Map.of(
                                SERVER_SIDE_ENCRYPTION,
                                "aws:kms",
                                SERVER_SIDE_ENCRYPTION_KEY,
                                key.strip()));
    }

    private static DocumentValues ofBucket(XmlElement root) {
        String location = root.childText("LocationConstraint");
        XmlElement tags = root.child("Tags");
        return new DocumentValues(
                false,
                location == null || location.isBlank()
                        ? Map.of()
                        : Map.of(LOCATION_CONSTRAINT, location.strip()),
                tags == null ? Map.of() : Tagging.parse(tags, Tagging.BUCKET_TAGS_MAX),
                List.of());
    }

    @Nullable String find(ConditionKey key, String tag) {
        return key == REQUEST_TAG || key == REQUEST_OBJECT_TAG ? tags.get(tag) : values.get(key);
    }
}
