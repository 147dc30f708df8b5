package io.cyxcloud.s3.encryption.core;

import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Parses a bucket's encryption and public access block configurations. Every object is encrypted
 * with its own key, so configurations that require anything else are rejected.
 */
public final class BucketProtection {
    private static final List<String> BLOCKS =
            List.of(
                    "BlockPublicAcls",
                    "IgnorePublicAcls",
                    "BlockPublicPolicy",
                    "RestrictPublicBuckets");

    private static final String MANAGED_KEY = "KMSMasterKeyID";
    private static final String BY_DEFAULT = "ApplyServerSideEncryptionByDefault";
    private static final String BLOCKED = "BlockedEncryptionTypes";

    private BucketProtection() {}

    /**
     * Validates a ServerSideEncryptionConfiguration and returns it in normalized form.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedXML; InvalidArgument;
     *     NotImplemented for dual-layer encryption
     */
    public static String encryption(byte[] document) {
        XmlElement rule = rule(document);
        XmlElement byDefault = rule.child(BY_DEFAULT);
        Set<String> blocked = blockedTypes(rule);
        if (byDefault == null && blocked.isEmpty()) {
            throw S3Error.MALFORMED_XML.failure();
        }
        if (blocked.size() > 1) {
            throw S3Error.INVALID_ARGUMENT
                    .failure(
                            "The blocked encryption type NONE cannot be combined with another type.")
                    .with("ArgumentName", BLOCKED);
        }
        XmlWriter xml = XmlWriter.document("ServerSideEncryptionConfiguration").open("Rule");
        if (byDefault != null) {
            writeDefault(byDefault, xml);
        }
        xml.text("BucketKeyEnabled", isTrue(rule.childText("BucketKeyEnabled")));
        blocked.forEach(type -> xml.open(BLOCKED).text("EncryptionType", type).close());
        return xml.finish();
    }

    /** Returns the ServerSideEncryptionConfiguration of a bucket that has set none. */
    public static String defaultEncryption() {
        return XmlWriter.document("ServerSideEncryptionConfiguration")
                .open("Rule")
                .open(BY_DEFAULT)
                .text("SSEAlgorithm", "AES256")
                .close()
                .text("BucketKeyEnabled", false)
                .finish();
    }

    private static void writeDefault(XmlElement byDefault, XmlWriter xml) {
        String algorithm = byDefault.childText("SSEAlgorithm");
        String key = byDefault.childText(MANAGED_KEY);
        switch (algorithm) {
            case "AES256", "aws:kms" -> xml.open(BY_DEFAULT).text("SSEAlgorithm", algorithm);
            case "aws:kms:dsse" ->
                    throw S3Error.NOT_IMPLEMENTED.failure(
                            "Dual-layer encryption (aws:kms:dsse) is not implemented. Use aws:kms.");
            case null, default -> throw S3Error.MALFORMED_XML.failure();
        }
        if (key != null) {
            if (!"aws:kms".equals(algorithm)) {
                throw S3Error.INVALID_ARGUMENT
                        .failure(
                                "a KMSMasterKeyID is not applicable if the default sse algorithm is not aws:kms")
                        .with("ArgumentName", BY_DEFAULT);
            }
            xml.text(MANAGED_KEY, key.strip());
        }
        xml.close();
    }

    /** Parses a stored ServerSideEncryptionConfiguration. */
    public static BucketEncryption storedEncryption(byte[] document) {
        XmlElement rule = rule(document);
        XmlElement byDefault = rule.child(BY_DEFAULT);
        return new BucketEncryption(
                byDefault != null && "aws:kms".equals(byDefault.childText("SSEAlgorithm"))
                        ? new RequestedEncryption.SseKms(
                                byDefault.childText(MANAGED_KEY),
                                "",
                                isTrue(rule.childText("BucketKeyEnabled")))
                        : new RequestedEncryption.SseS3(),
                blockedTypes(rule).contains("SSE-C"));
    }

    private static XmlElement rule(byte[] document) {
        List<XmlElement> rules =
                XmlElement.parse(document, "ServerSideEncryptionConfiguration").all("Rule");
        if (rules.size() != 1) {
            throw S3Error.MALFORMED_XML.failure();
        }
        return rules.getFirst();
    }

    /** The operation's table has already limited the values to SSE-C and NONE. */
    private static Set<String> blockedTypes(XmlElement rule) {
        return rule.all(BLOCKED).stream()
                .flatMap(types -> types.all("EncryptionType").stream())
                .map(type -> type.text().strip().toUpperCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }

    /**
     * Validates a PublicAccessBlockConfiguration and returns it in normalized form.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedXML
     */
    public static String publicAccessBlock(byte[] document) {
        XmlElement block = XmlElement.parse(document, "PublicAccessBlockConfiguration");
        XmlWriter xml = XmlWriter.document("PublicAccessBlockConfiguration");
        BLOCKS.forEach(name -> xml.text(name, isTrue(block.childText(name))));
        return xml.finish();
    }

    /** Returns whether the named setting is enabled in a stored PublicAccessBlockConfiguration. */
    public static boolean isBlocked(byte[] document, String setting) {
        return isTrue(
                XmlElement.parse(document, "PublicAccessBlockConfiguration").childText(setting));
    }

    private static boolean isTrue(@Nullable String text) {
        String value = text == null ? "false" : text.strip();
        return switch (value) {
            case "true", "TRUE" -> true;
            case "false", "FALSE" -> false;
            default -> throw S3Error.MALFORMED_XML.failure();
        };
    }
}
