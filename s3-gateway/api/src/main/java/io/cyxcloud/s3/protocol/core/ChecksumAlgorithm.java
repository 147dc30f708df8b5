package io.cyxcloud.s3.protocol.core;

import io.cyxcloud.events.checksum.RunningChecksum;
import io.cyxcloud.events.object.ChecksumType;
import io.cyxcloud.ingest.checksum.core.Crc64Nvme;
import java.util.Arrays;
import java.util.Base64;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The checksum algorithms that S3 supports for objects. */
public enum ChecksumAlgorithm {
    CRC32(4),
    CRC32C(4),
    CRC64NVME(8),
    SHA1(20),
    SHA256(32),
    SHA512(64),
    MD5(16),
    XXHASH64(8),
    XXHASH3(8),
    XXHASH128(16);

    /** The checksum of an object or a part for which the client requests none. */
    public static final ChecksumAlgorithm DEFAULT = CRC64NVME;

    private static final String HEADER_PREFIX = "x-amz-checksum-";

    private final int sizeBytes;

    ChecksumAlgorithm(int sizeBytes) {
        this.sizeBytes = sizeBytes;
    }

    /** Returns the header name, such as {@code x-amz-checksum-crc32}. */
    public String header() {
        return HEADER_PREFIX + name().toLowerCase(Locale.ROOT);
    }

    /** Returns the XML element name, such as {@code ChecksumCRC32}. */
    public String element() {
        return "Checksum" + name();
    }

    public static @Nullable ChecksumAlgorithm ofHeader(String header) {
        for (ChecksumAlgorithm algorithm : values()) {
            if (algorithm.header().equals(header)) {
                return algorithm;
            }
        }
        return null;
    }

    public static @Nullable ChecksumAlgorithm ofName(String name) {
        for (ChecksumAlgorithm algorithm : values()) {
            if (algorithm.name().equals(name.toUpperCase(Locale.ROOT))) {
                return algorithm;
            }
        }
        return null;
    }

    /**
     * Parses {@code x-amz-checksum-algorithm}.
     *
     * @throws S3Exception InvalidRequest
     */
    public static ChecksumAlgorithm parse(String name) {
        ChecksumAlgorithm algorithm = ofName(name);
        if (algorithm == null) {
            throw S3Error.INVALID_REQUEST.failure(
                    "Checksum algorithm provided is unsupported. Please try again with any of the"
                            + " valid types: "
                            + Arrays.toString(values()));
        }
        return algorithm;
    }

    /** Returns the type of a checksum value. */
    public static ChecksumType type(String value) {
        return ChecksumType.of(value);
    }

    /** Returns whether the text is valid Base64 of this algorithm's digest length. */
    public boolean isValid(String base64) {
        try {
            return Base64.getDecoder().decode(base64).length == sizeBytes;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Starts computing a checksum. */
    public RunningChecksum start() {
        if (this != CRC64NVME) {
            return RunningChecksum.start(name());
        }
        Crc64Nvme crc = new Crc64Nvme();
        return RunningChecksum.of64Bits(crc::update, crc::value);
    }
}
