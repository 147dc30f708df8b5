package io.cyxcloud.events.object;

import io.cyxcloud.events.value.VersionId;
import java.util.Map;
import java.util.function.UnaryOperator;

/** One version of an object, as written by a commit. Its annotations are stored beside it. */
public record ObjectVersion(
        ObjectIdentity identity, ObjectContent content, ObjectAttributes attributes) {
    public VersionId id() {
        return identity.id();
    }

    public long modifiedMs() {
        return identity.modifiedMs();
    }

    public long sizeBytes() {
        return content.sizeBytes();
    }

    public String etag() {
        return content.etag();
    }

    public Map<String, String> checksums() {
        return content.checksums();
    }

    public ObjectBody body() {
        return content.body();
    }

    public ObjectVersion withIdentity(ObjectIdentity value) {
        return new ObjectVersion(value, content, attributes);
    }

    public ObjectVersion withContent(ObjectContent value) {
        return new ObjectVersion(identity, value, attributes);
    }

    public ObjectVersion withAttributes(UnaryOperator<ObjectAttributes> change) {
        return new ObjectVersion(identity, content, change.apply(attributes));
    }

    public ObjectVersion withBody(ObjectBody value) {
        return withContent(content.withBody(value));
    }

    /** Returns this version with another modification time, Unix ms. */
    public ObjectVersion withModifiedMs(long value) {
        return withIdentity(new ObjectIdentity(id(), value));
    }
}
