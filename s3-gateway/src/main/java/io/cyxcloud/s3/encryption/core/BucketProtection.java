package io.cyxcloud.s3.encryption.core;

import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.util.List;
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

    private BucketProtection() {}

    /**
     * Validates a ServerSideEncryptionConfiguration and returns it in normalized form.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedXML; NotImplemented for dual-layer
     *     encryption
     */
    public static String encryption(byte[] document) {
        List<XmlElement> rules =
                XmlElement.parse(document, "ServerSideEncryptionConfiguration").all("Rule");
        XmlElement byDefault =
                rules.size() == 1
                        ? rules.getFirst().child("ApplyServerSideEncryptionByDefault")
                        : null;
        if (byDefault == null) {
            throw S3Error.MALFORMED_XML.failure();
        }
        String algorithm = byDefault.childText("SSEAlgorithm");
        return switch (algorithm) {
            case "AES256", "aws:kms" -> {
                String key = byDefault.childText(MANAGED_KEY);
                if (key != null && algorithm.equals("AES256")) {
                    throw S3Error.INVALID_ARGUMENT.failure(
                            "a KMSMasterKeyID is not applicable if the default sse algorithm is not"
                                    + " aws:kms");
                }
                boolean bucketKey = isTrue(rules.getFirst().childText("BucketKeyEnabled"));
                yield encryption(algorithm, key, bucketKey);
            }
            case "aws:kms:dsse" ->
                    throw S3Error.NOT_IMPLEMENTED.failure(
                            "Dual-layer encryption (aws:kms:dsse) is not implemented. Use"
                                    + " aws:kms.");
            case null, default -> throw S3Error.MALFORMED_XML.failure();
        };
    }

    private static String encryption(String algorithm, @Nullable String key, boolean bucketKey) {
        XmlWriter xml =
                XmlWriter.document("ServerSideEncryptionConfiguration")
                        .open("Rule")
                        .open("ApplyServerSideEncryptionByDefault")
                        .text("SSEAlgorithm", algorithm);
        if (key != null) {
            xml.text(MANAGED_KEY, key.strip());
        }
        return xml.close().text("BucketKeyEnabled", bucketKey).finish();
    }

    /** Returns the default encryption of a stored ServerSideEncryptionConfiguration. */
    public static RequestedEncryption defaultEncryption(byte[] document) {
        XmlElement rule =
                XmlElement.parse(document, "ServerSideEncryptionConfiguration")
                        .all("Rule")
                        .getFirst();
        XmlElement byDefault = rule.child("ApplyServerSideEncryptionByDefault");
        return byDefault != null && "aws:kms".equals(byDefault.childText("SSEAlgorithm"))
                ? new RequestedEncryption.SseKms(
                        byDefault.childText(MANAGED_KEY),
                        "",
                        isTrue(rule.childText("BucketKeyEnabled")))
                : new RequestedEncryption.SseS3();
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
