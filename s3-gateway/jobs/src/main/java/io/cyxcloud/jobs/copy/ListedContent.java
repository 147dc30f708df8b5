package io.cyxcloud.jobs.copy;

import io.cyxcloud.events.checksum.RunningChecksum;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Compares the content of an object with a file or another object.
 *
 * <p>An ETag can prove without a request that they are equal. It cannot prove that they differ,
 * because it may depend on other part sizes or on encryption. The bytes are then compared, up to
 * the first difference, which throws if the object has another ETag by now. Blocking and
 * thread-safe.
 */
public record ListedContent(RemoteBucket bucket, String key, String etag, long sizeBytes) {
    private static final int BUFFER_BYTES = 64 << 10;

    /** Any other ETag may be a time or a counter, which two different objects can share. */
    private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{32}(-[0-9]+)?");

    /** Returns whether another object has this content. */
    public boolean matches(ListedContent other) throws IOException {
        if (sizeBytes != other.sizeBytes) {
            return false;
        }
        if (sizeBytes == 0 || (etag.equals(other.etag) && DIGEST.matcher(etag).matches())) {
            return true;
        }
        try (InputStream bytes = other.open()) {
            return hasBytes(bytes);
        }
    }

    /**
     * Returns whether a regular file has this content, and has kept its stamp while it was read.
     */
    public boolean matches(Path file, FileStamp stamp) throws IOException {
        if (sizeBytes != stamp.sizeBytes()) {
            return false;
        }
        FileStamp.exposeMappedWrites(file);
        try (InputStream bytes = Files.newInputStream(file)) {
            return (sizeBytes == 0 || isEtagOf(file) || hasBytes(bytes))
                    && stamp.equals(FileStamp.read(file));
        }
    }

    /** Assumes that an object with parts has those of {@link FileCopier#upload}. */
    private boolean isEtagOf(Path file) throws IOException {
        boolean hasParts = etag.contains("-");
        List<ContentPart> parts = ContentPart.split(sizeBytes, hasParts ? 0 : sizeBytes, Map.of());
        String suffix = hasParts ? "-" + parts.size() : "";
        if (!DIGEST.matcher(etag).matches() || !etag.endsWith(suffix)) {
            return false;
        }
        RunningChecksum ofParts = ChecksumAlgorithm.MD5.start();
        String md5 = "";
        try (FileChannel channel = FileChannel.open(file)) {
            for (ContentPart part : parts) {
                md5 = FileCopier.checksum(channel, part, ChecksumAlgorithm.MD5);
                ofParts.update(ByteBuffer.wrap(Base64.getDecoder().decode(md5)));
            }
        }
        byte[] digest = Base64.getDecoder().decode(hasParts ? ofParts.base64() : md5);
        return etag.equals(HexFormat.of().formatHex(digest) + suffix);
    }

    private boolean hasBytes(InputStream expected) throws IOException {
        try (InputStream found = open()) {
            byte[] piece;
            do {
                piece = found.readNBytes(BUFFER_BYTES);
                if (!Arrays.equals(piece, expected.readNBytes(BUFFER_BYTES))) {
                    return false;
                }
            } while (piece.length > 0);
            return true;
        }
    }

    private InputStream open() throws IOException {
        return new ContentPart(0, 0, sizeBytes, Map.of())
                .open(bucket, new ListedKeyVersion(key, null, false, true, etag, sizeBytes, 0));
    }
}
