package io.cyxcloud.jobs.copy;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.Attribute;
import io.cyxcloud.events.object.AttributePath;
import io.cyxcloud.events.object.AttributeRejectedException;
import io.cyxcloud.events.object.Grant;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.runtime.pki.RootCredentials;
import java.net.ProtocolException;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A version in any S3 store, in a form that is equal between stores. Immutable.
 *
 * @param attributes without a retention that has ended
 * @param checksums by header name
 * @param annotations their ETags by name
 * @param denied the attributes that the caller may not read. They appear to be unset
 * @param entityTag the strictest value for {@code If-Match} on a write: CyxCloud's revision tag
 *     from before the attributes were read, or else the ETag
 */
public record RemoteVersion(
        ListedKeyVersion listed,
        ObjectAttributes attributes,
        Map<String, String> checksums,
        Map<String, String> annotations,
        Set<Attribute> denied,
        String entityTag) {
    /** Returns this version, or throws if one of its attributes could not be read. */
    public RemoteVersion requireReadable() throws ProtocolException {
        if (!denied.isEmpty()) {
            throw new ProtocolException(
                    "access to the %s of %s is denied".formatted(labels(denied), listed.label()));
        }
        return this;
    }

    /** Returns the attributes of a copy, or throws if the path rejects one of them. */
    public ObjectAttributes carried(AttributePath path) throws ProtocolException {
        try {
            return path.carry(attributes, ObjectAttributes.DEFAULT);
        } catch (AttributeRejectedException e) {
            throw new UncopyableVersionException(String.valueOf(e.getMessage()));
        }
    }

    /** Returns whether a replica is known to have no change since it was created. */
    public boolean isFirstRevision() {
        return entityTag.endsWith(":0");
    }

    /** Returns the grants to others than the owner and root, who need none. */
    public Set<Grant> sharedWith() {
        Acl acl = attributes.acl();
        return acl == null
                ? Set.of()
                : acl.grants().stream()
                        .filter(grant ->
                                !isOwner(grant)
                                        && !grant.grantee().equals(RootCredentials.OWNER_ID))
                        .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    boolean isOwner(Grant grant) {
        Acl acl = attributes.acl();
        return acl != null && acl.owner().equals(grant.grantee());
    }

    /** Returns whether it has attributes that the request that creates a copy cannot carry. */
    public boolean hasAttachments() {
        return !annotations.isEmpty() || !sharedWith().isEmpty();
    }

    /** Names attributes for a message. */
    public static String labels(Set<Attribute> attributes) {
        return attributes.stream().sorted().map(Attribute::label).collect(Collectors.joining(", "));
    }
}
