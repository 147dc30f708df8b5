package io.cyxcloud.events.checksum;

import io.cyxcloud.events.object.UploadChecksum;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.value.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** Computes the checksum of a multipart object from its part checksums, following S3's rules. */
public final class PartsChecksum {
    private PartsChecksum() {}

    /**
     * Returns the object checksum in Base64. A composite checksum ends in "-" and the part count.
     *
     * @return empty if a part has no checksum of the upload's algorithm
     */
    public static Optional<String> of(UploadChecksum rule, List<UploadPart> parts) {
        List<byte[]> values = values(rule, parts);
        if (values.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                switch (rule.type()) {
                    case FULL_OBJECT ->
                            combined(
                                    Crc.valueOf(rule.algorithm()),
                                    values,
                                    parts.stream().map(UploadPart::sizeBytes).toList());
                    case COMPOSITE -> hashed(rule.algorithm(), values) + "-" + parts.size();
                });
    }

    /**
     * Concatenates the part checksums. The result is empty if a part has no checksum of the
     * upload's algorithm.
     */
    public static Bytes concatenate(UploadChecksum rule, List<UploadPart> parts) {
        List<byte[]> values = values(rule, parts);
        ByteBuffer all = ByteBuffer.allocate(values.stream().mapToInt(v -> v.length).sum());
        values.forEach(all::put);
        return Bytes.copyOf(all.array());
    }

    private static List<byte[]> values(UploadChecksum rule, List<UploadPart> parts) {
        List<byte[]> values = new ArrayList<>(parts.size());
        for (UploadPart part : parts) {
            String value = part.checksums().get(rule.algorithm());
            if (value == null) {
                return List.of();
            }
            values.add(Base64.getDecoder().decode(value));
        }
        return List.copyOf(values);
    }

    /** Returns the CRC of consecutive parts in Base64, given their CRCs and lengths in bytes. */
    public static String combined(Crc crc, List<byte[]> values, List<Long> lengths) {
        long all = 0; // CRC of the empty message
        for (int i = 0; i < values.size(); i++) {
            all = crc.combine(all, number(values.get(i)), lengths.get(i));
        }
        return base64(bytes(all, crc.sizeBytes()));
    }

    private static String hashed(String algorithm, List<byte[]> values) {
        RunningChecksum checksum = RunningChecksum.start(algorithm);
        values.forEach(value -> checksum.update(ByteBuffer.wrap(value)));
        return checksum.base64();
    }

    private static long number(byte[] value) {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES);
        return bytes.put(Long.BYTES - value.length, value).getLong(0);
    }

    private static byte[] bytes(long number, int size) {
        byte[] bytes = new byte[size];
        ByteBuffer.allocate(Long.BYTES).putLong(0, number).get(Long.BYTES - size, bytes);
        return bytes;
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
