package io.cyxcloud.events.object;

import io.cyxcloud.events.value.EventHold;
import io.cyxcloud.events.value.Retention;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A way to derive one version from another. It applies its column of {@link Attribute}. Pure. */
public enum AttributePath {
    /** CopyObject without a directive. */
    COPY_OBJECT,
    /** {@code cyxcloud cp} and {@code mirror} between buckets. */
    CP,
    /** {@code cyxcloud mv} between buckets. */
    MV,
    /** A restore to a time or a snapshot. */
    RESTORE,
    FORK,
    /** A lifecycle transition. */
    TRANSITION,
    MIGRATE,
    REPLICATE,
    /** {@code cyxcloud salvage} into buckets. */
    SALVAGE;

    public AttributeRule rule(Attribute attribute) {
        return attribute.ruleOn(this);
    }

    public boolean keeps(Attribute attribute) {
        return rule(attribute) == AttributeRule.KEPT;
    }

    /**
     * Returns the value of one attribute in the result.
     *
     * @param fresh the value that a new upload would have
     * @throws AttributeRejectedException if the attribute is rejected, and the two values differ
     */
    public <T extends @Nullable Object> T carry(Attribute attribute, T source, T fresh) {
        if (rule(attribute) == AttributeRule.REJECTED && !Objects.equals(source, fresh)) {
            throw new AttributeRejectedException(attribute);
        }
        return keeps(attribute) ? source : fresh;
    }

    /**
     * Returns the attributes of the result.
     *
     * @param fresh the attributes that a new upload would have
     * @throws AttributeRejectedException if the source has an attribute that is rejected
     */
    public ObjectAttributes carry(ObjectAttributes source, ObjectAttributes fresh) {
        Retention retention = source.retention();
        Attribute lock =
                retention != null && retention.eventHold() == EventHold.ON
                        ? Attribute.EVENT_HOLD
                        : Attribute.RETENTION;
        Attribute key =
                source.encryption() instanceof Encryption.CustomerKeyEncryption
                        ? Attribute.CUSTOMER_KEY
                        : Attribute.KMS_KEY;
        Acl owner = source.acl() == null ? null : Acl.ofOwner(source.acl().owner());
        return new ObjectAttributes(
                carry(Attribute.STORAGE_CLASS, source.storageClass(), fresh.storageClass()),
                headers(source.headers(), fresh.headers()),
                carry(Attribute.USER_METADATA, source.userMetadata(), fresh.userMetadata()),
                carry(Attribute.TAGS, source.tags(), fresh.tags()),
                carry(lock, retention, fresh.retention()),
                carry(Attribute.LEGAL_HOLD, source.legalHold(), fresh.legalHold()),
                carry(Attribute.GRANTS, source.acl(), carry(Attribute.OWNER, owner, fresh.acl())),
                carry(key, source.encryption(), fresh.encryption()),
                carry(Attribute.LEGAL_HOLD, source.legalHoldOff(), fresh.legalHoldOff()));
    }

    /**
     * Returns the result of a path that shares the source's content.
     *
     * @param fresh the identity that a new upload would have
     * @throws AttributeRejectedException if the source has an attribute that is rejected
     */
    public ObjectVersion carry(ObjectVersion source, ObjectIdentity fresh) {
        return new ObjectVersion(
                new ObjectIdentity(
                        carry(Attribute.VERSION_ID, source.id(), fresh.id()),
                        carry(Attribute.MODIFIED, source.modifiedMs(), fresh.modifiedMs())),
                source.content(),
                carry(source.attributes(), ObjectAttributes.DEFAULT));
    }

    private Map<String, String> headers(Map<String, String> source, Map<String, String> fresh) {
        Map<String, String> headers = new HashMap<>(carry(Attribute.HEADERS, source, fresh));
        headers.compute(
                ObjectAttributes.REDIRECT,
                (name, _) -> carry(Attribute.REDIRECT, source.get(name), fresh.get(name)));
        return headers;
    }
}
