package io.cyxcloud.s3.snowball;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.s3.body.Upload;
import io.cyxcloud.s3.protocol.core.S3Error;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.archivers.tar.TarUtils;
import org.jspecify.annotations.Nullable;

/**
 * Reads an untrusted tar archive, plain or compressed, within limits. As a source, it supplies the
 * current entry's content. Not thread-safe.
 *
 * <p>Methods throw {@link S3Exception} for an invalid archive, and {@link UncheckedIOException} if
 * the connection fails. After either, every call fails.
 */
final class ArchiveReader implements BodySource, AutoCloseable {
    private static final int ENTRIES_MAX = 100_000;

    /** The library holds extended headers in memory, and recurses once for each. */
    private static final int HEADER_BYTES_MAX = 64 << 10;

    private static final int EXPANSION_RATIO_MAX = 100;

    /** Padding makes an archive of tiny files exceed any ratio. */
    private static final long EXPANSION_ALLOWANCE_BYTES = 256L << 20;

    private static final int RECORD_BYTES = TarConstants.DEFAULT_RCDSIZE;

    private final Upload upload;
    private final boolean needsEnd;
    private final InputStream expanded;
    private final StrictTar tar = new StrictTar();
    private final byte[] buffer = new byte[32 << 10];
    private long receivedBytes;
    private long expandedBytes;
    private long headerEndMax = Long.MAX_VALUE;
    private int entryCount;
    private @Nullable RuntimeException failure;

    /**
     * Detects the compression.
     *
     * @param needsEnd whether an archive without tar's end marker counts as truncated
     * @param reserve receives the bytes of memory that decompression is about to take
     */
    ArchiveReader(Upload upload, boolean needsEnd, IntConsumer reserve) {
        this.upload = upload;
        this.needsEnd = needsEnd;
        InputStream wire = new BufferedInputStream(new SourceStream(this::receive), buffer.length);
        expanded =
                guarded(() -> {
                    wire.mark(1);
                    int first = wire.read(); // Neither value can start a printable UTF-8 name.
                    wire.reset();
                    return switch (first) {
                        case 0x1f -> new GZIPInputStream(wire, buffer.length);
                        case 0xff -> new S2InputStream(wire, reserve);
                        default -> wire;
                    };
                });
    }

    /** Returns the next entry, or nothing once the whole archive has proved valid. */
    Optional<TarArchiveEntry> next() {
        return guarded(() -> {
            if (entryCount > 0 && tar.read() >= 0) {
                tar.transferTo(OutputStream.nullOutputStream());
            }
            headerEndMax = expandedBytes + HEADER_BYTES_MAX;
            TarArchiveEntry entry = tar.getNextEntry();
            headerEndMax = Long.MAX_VALUE;
            if (entry == null) {
                while (tar.readRecord() != null) {
                    // Checks the padding, and reaches the checksum of the compression.
                }
                require(tar.ended || !needsEnd, "it is truncated");
            } else {
                check(entry);
            }
            return Optional.ofNullable(entry);
        });
    }

    private void check(TarArchiveEntry entry) throws IOException {
        require(++entryCount <= ENTRIES_MAX, "it has more than " + ENTRIES_MAX + " entries");
        require(!entry.isSparse(), "it has a sparse file");
        require(!entry.isDirectory() || entry.getSize() == 0, "a directory has content");
        // Global headers add up from entry to entry.
        require(
                entry.getExtraPaxHeaders().toString().length() <= HEADER_BYTES_MAX,
                "its headers are too large");
        // The library decodes invalid bytes of a plain header as '?', which could merge two names.
        String name = entry.getName();
        boolean replaced =
                !tar.header.startsWith(name) && tar.header.replace('\uFFFD', '?').startsWith(name);
        require(!replaced && name.indexOf('\uFFFD') < 0, "a name is not UTF-8");
        checkExpansion(entry.getSize());
    }

    private void checkExpansion(long moreBytes) {
        long sentBytes = Math.max(upload.lengthBytes(), receivedBytes);
        long bytesMax =
                Math.min(
                        Upload.LENGTH_BYTES_MAX,
                        EXPANSION_ALLOWANCE_BYTES + EXPANSION_RATIO_MAX * sentBytes);
        if (moreBytes > bytesMax - expandedBytes) {
            throw S3Error.ENTITY_TOO_LARGE
                    .failure(
                            "The archive expands to more than %d bytes. Split it."
                                    .formatted(bytesMax))
                    .with("MaxSizeAllowed", bytesMax);
        }
    }

    /** Returns the whole content of the current entry. */
    ByteBuffer readAll() {
        return ByteBuffer.wrap(guarded(tar::readAllBytes));
    }

    @Override
    public int read(ByteBuffer into) {
        int count = guarded(() -> tar.read(buffer, 0, Math.min(buffer.length, into.remaining())));
        into.put(buffer, 0, Math.max(count, 0));
        return count;
    }

    @Override
    public void onStall(Runnable paused) {
        upload.onStall(paused);
    }

    @Override
    public void close() throws IOException {
        expanded.close();
    }

    private int receive(ByteBuffer into) {
        try {
            int count = upload.read(into);
            receivedBytes += Math.max(count, 0);
            return count;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private int expand(ByteBuffer into) throws IOException {
        int count =
                expanded.read(into.array(), into.arrayOffset() + into.position(), into.remaining());
        expandedBytes += Math.max(count, 0);
        require(expandedBytes <= headerEndMax, "its headers are too large");
        checkExpansion(0);
        return count;
    }

    private interface Step<T> {
        T run() throws IOException;
    }

    private <T> T guarded(Step<T> step) {
        if (failure == null) {
            try {
                return step.run();
            } catch (IOException
                    | IllegalArgumentException
                    | DateTimeException
                    | ArithmeticException e) {
                failure =
                        S3Error.INVALID_REQUEST.failure(
                                "Cannot unpack the archive: "
                                        + Objects.toString(e.getMessage(), "it is truncated")
                                        + ". Send a tar file, plain or compressed with gzip, Snappy or S2.");
            } catch (RuntimeException e) {
                failure = e;
            }
        }
        throw failure;
    }

    private static void require(boolean condition, String problem) throws IOException {
        if (!condition) {
            throw new IOException(problem);
        }
    }

    /** The library takes a partial header for the end, and does not enforce header checksums. */
    private final class StrictTar extends TarArchiveInputStream {
        private boolean ended;
        private String header = "";

        StrictTar() {
            super(new SourceStream(ArchiveReader.this::expand), RECORD_BYTES, UTF_8.name());
        }

        @Override
        protected byte @Nullable [] readRecord() throws IOException {
            byte[] record = super.readRecord();
            if (record == null) {
                require(expandedBytes % RECORD_BYTES == 0, "it is truncated");
            } else if (isEOFRecord(record)) {
                ended = true;
            } else {
                require(!ended, "it has data after its end");
                require(TarUtils.verifyCheckSum(record), "a header is corrupt");
                header = new String(record, 0, TarConstants.NAMELEN, UTF_8);
            }
            return record;
        }
    }

    private static final class SourceStream extends InputStream {
        private final BodySource source;

        SourceStream(BodySource source) {
            this.source = source;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            return length == 0 ? 0 : source.read(ByteBuffer.wrap(into, offset, length));
        }
    }
}
