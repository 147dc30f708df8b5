package io.cyxcloud.s3.multipart.core;

import io.cyxcloud.events.object.ChecksumType;
import io.cyxcloud.events.object.UploadChecksum;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Parses the checksum headers of multipart uploads. */
public final class UploadChecksums {
    private static final String ALGORITHM = "x-amz-checksum-algorithm";
    private static final String TYPE = "x-amz-checksum-type";

    private static final Set<ChecksumAlgorithm> NAMED_AT_CREATION =
            Set.of(
                    ChecksumAlgorithm.SHA512,
                    ChecksumAlgorithm.MD5,
                    ChecksumAlgorithm.XXHASH64,
                    ChecksumAlgorithm.XXHASH3,
                    ChecksumAlgorithm.XXHASH128);

    private UploadChecksums() {}

    /**
     * Returns the checksum that CreateMultipartUpload requests, or null if there is none.
     *
     * @throws S3Exception InvalidRequest
     */
    public static @Nullable UploadChecksum requested(Headers headers) {
        String name = headers.first(ALGORITHM);
        ChecksumType type = type(headers);
        if (name == null) {
            if (type != null) {
                throw S3Error.INVALID_REQUEST.failure(
                        "The x-amz-checksum-type header can only be used with the"
                                + " x-amz-checksum-algorithm header.");
            }
            return null;
        }
        ChecksumAlgorithm algorithm = ChecksumAlgorithm.parse(name);
        ChecksumType chosen = type == null ? defaultType(algorithm) : type;
        if (!UploadChecksum.isSupported(algorithm.name(), chosen)) {
            throw S3Error.INVALID_REQUEST.failure(
                    "The %s checksum type cannot be used with the %s checksum algorithm."
                            .formatted(chosen, lower(algorithm)));
        }
        return new UploadChecksum(algorithm.name(), chosen);
    }

    private static ChecksumType defaultType(ChecksumAlgorithm algorithm) {
        return algorithm == ChecksumAlgorithm.CRC64NVME
                ? ChecksumType.FULL_OBJECT
                : ChecksumType.COMPOSITE;
    }

    private static @Nullable ChecksumType type(Headers headers) {
        String text = headers.first(TYPE);
        if (text == null) {
            return null;
        }
        for (ChecksumType type : ChecksumType.values()) {
            if (type.name().equals(text.toUpperCase(Locale.ROOT))) {
                return type;
            }
        }
        throw S3Error.INVALID_REQUEST.failure("Value for x-amz-checksum-type header is invalid.");
    }

    /** Returns whether CompleteMultipartUpload has any header about the object's checksum. */
    public static boolean arePresent(Headers headers) {
        return headers.has(TYPE) || !given(headers).isEmpty();
    }

    /**
     * Returns the Base64 checksum that CompleteMultipartUpload expects, or null if it sends none.
     *
     * @param rule the upload's checksum
     * @throws S3Exception InvalidRequest
     */
    public static @Nullable String expected(Headers headers, UploadChecksum rule) {
        ChecksumType type = type(headers);
        if (type != null && rule.type() != type) {
            throw S3Error.INVALID_REQUEST.failure(
                    "The upload was created using the %s checksum mode. The complete request must"
                                    .formatted(rule.type())
                            + " use the same checksum mode.");
        }
        List<ChecksumAlgorithm> given = given(headers);
        if (given.isEmpty()) {
            return null;
        }
        if (given.size() > 1) {
            throw S3Error.INVALID_REQUEST.failure(
                    "Expecting a single x-amz-checksum- header. Multiple checksum Types are not"
                            + " allowed.");
        }
        ChecksumAlgorithm algorithm = given.getFirst();
        checkAlgorithm(algorithm, rule);
        String value = String.valueOf(headers.first(algorithm.header()));
        int dash = value.indexOf('-');
        boolean counted = dash >= 0 && rule.type() == ChecksumType.COMPOSITE;
        if (!algorithm.isValid(counted ? value.substring(0, dash) : value)) {
            throw S3Error.BAD_DIGEST.failure(
                    "Value for " + algorithm.header() + " header is invalid.");
        }
        return value;
    }

    private static List<ChecksumAlgorithm> given(Headers headers) {
        return List.of(ChecksumAlgorithm.values()).stream()
                .filter(algorithm -> headers.has(algorithm.header()))
                .toList();
    }

    /**
     * Checks the algorithm of a part's checksum. An upload that was created without an algorithm
     * accepts only the CRCs, SHA1 and SHA256.
     *
     * @param rule the checksum that the upload was created with, or null
     * @throws S3Exception InvalidRequest
     */
    public static void checkPart(@Nullable ChecksumAlgorithm sent, @Nullable UploadChecksum rule) {
        if (sent != null && (rule != null || NAMED_AT_CREATION.contains(sent))) {
            checkAlgorithm(sent, rule);
        }
    }

    /**
     * Returns the checksums to report for a part: the client's if it sent one, else the default.
     */
    public static Map<String, String> reported(Map<String, String> checksums) {
        Map<String, String> sent = new TreeMap<>(checksums);
        sent.remove(ChecksumAlgorithm.DEFAULT.name());
        return sent.isEmpty() ? checksums : sent;
    }

    private static void checkAlgorithm(ChecksumAlgorithm actual, @Nullable UploadChecksum rule) {
        if (rule == null || !rule.algorithm().equals(actual.name())) {
            throw S3Error.INVALID_REQUEST.failure(
                    "Checksum Type mismatch occurred, expected checksum Type: %s, actual checksum"
                                    .formatted(
                                            rule == null
                                                    ? null
                                                    : rule.algorithm().toLowerCase(Locale.ROOT))
                            + " Type: "
                            + lower(actual));
        }
    }

    private static String lower(ChecksumAlgorithm algorithm) {
        return algorithm.name().toLowerCase(Locale.ROOT);
    }
}
