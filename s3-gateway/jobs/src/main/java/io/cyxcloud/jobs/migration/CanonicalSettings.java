package io.cyxcloud.jobs.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.s3.encryption.core.BucketEncryption;
import io.cyxcloud.s3.encryption.core.RequestedEncryption.SseKms;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Removes the differences of order and form with which stores return the same setting. Pure. */
public final class CanonicalSettings {
    private CanonicalSettings() {}

    /**
     * Returns a text for each child that has a value. Rule ids are left out, because stores invent
     * them.
     */
    static Set<String> of(XmlElement parent) {
        Set<String> texts = new TreeSet<>();
        for (XmlElement child : parent.children()) {
            Set<String> nested = of(child);
            String value = child.text().strip();
            if (child.name().equals("Filter") || child.name().equals("And")) {
                texts.addAll(nested);
            } else if (!nested.isEmpty()) {
                texts.add(child.name() + nested);
            } else if (!value.isEmpty()
                    && !(child.name().equals("ID") && parent.name().equals("Rule"))
                    && !(child.name().equals("ExpiredObjectDeleteMarker")
                            && value.equals("false"))) {
                texts.add(
                        child.name()
                                + "="
                                + (child.name().equals("Date")
                                        ? value.replace(".000Z", "Z")
                                        : value));
            }
        }
        return texts;
    }

    /** Returns a ServerSideEncryptionConfiguration. */
    public static byte[] document(BucketEncryption encryption) {
        XmlWriter xml = XmlWriter.document("ServerSideEncryptionConfiguration").open("Rule");
        xml.open("ApplyServerSideEncryptionByDefault");
        if (encryption.byDefault() instanceof SseKms kms) {
            xml.text("SSEAlgorithm", "aws:kms");
            Optional.ofNullable(kms.name()).ifPresent(name -> xml.text("KMSMasterKeyID", name));
            xml.close().text("BucketKeyEnabled", kms.bucketKey());
        } else {
            xml.text("SSEAlgorithm", "AES256").close();
        }
        if (encryption.blocksCustomerKeys()) {
            xml.open("BlockedEncryptionTypes").text("EncryptionType", "SSE-C").close();
        }
        return xml.finish().getBytes(StandardCharsets.UTF_8);
    }

    /** Returns whether two policies differ only in their Id, order and white space. */
    public static boolean isSamePolicy(String wanted, @Nullable String found) throws IOException {
        return found != null && withoutId(wanted).equals(withoutId(found));
    }

    /** A policy that mc has created here has its original in the Id. */
    private static String withoutId(String document) throws IOException {
        JsonNode policy = Json.MAPPER.readTree(document);
        return of(policy instanceof ObjectNode one ? one.<JsonNode>without("Id") : policy);
    }

    /** Returns a policy with sorted lists, because MinIO's order changes between requests. */
    public static String of(JsonNode node) {
        Stream<String> parts =
                node.isObject()
                        ? node.propertyStream()
                                .map(field -> field.getKey() + "=" + of(field.getValue()))
                        : node.valueStream().map(CanonicalSettings::of);
        return node.isValueNode() ? node.toString() : parts.sorted().toList().toString();
    }
}
