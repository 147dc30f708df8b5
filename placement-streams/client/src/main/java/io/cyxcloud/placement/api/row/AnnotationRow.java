package io.cyxcloud.placement.api.row;

import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.VersionId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of an annotation.
 *
 * @param version id of the annotated version
 * @param encryption the key that wraps the data key, which is the version's unless a restore
 *     crossed a change of that key; null for the cluster's default key
 */
public record AnnotationRow(
        VersionId version, Annotation annotation, @Nullable Encryption encryption) {
    public VersionId id() {
        return annotation.id();
    }

    /** Returns the text in the form of a version, with {@link Annotation#SEQUENCE} and no name. */
    public ObjectRow text() {
        var text =
                new ObjectVersion(
                        new ObjectIdentity(id(), annotation.modifiedMs()),
                        ObjectContent.withoutParts("", Map.of(), annotation.body()),
                        ObjectAttributes.DEFAULT
                                .withStorageClass(annotation.storageClass())
                                .withEncryption(encryption));
        return new ObjectRow(
                text, new CommandId(id().value()), null, Annotation.SEQUENCE, false, 0, null, null);
    }

    /** Returns this row with the body and the encryption of a changed {@link #text}. */
    public AnnotationRow withText(ObjectVersion text) {
        return new AnnotationRow(
                version, annotation.withBody(text.body()), text.attributes().encryption());
    }
}
