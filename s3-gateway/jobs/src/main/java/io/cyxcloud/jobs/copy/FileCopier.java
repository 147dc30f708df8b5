package io.cyxcloud.jobs.copy;

import io.cyxcloud.events.checksum.RunningChecksum;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.thread.ParallelKeys;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.ResponseStream;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.runtime.process.PinnedFile;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * Copies between local files and a bucket, in parallel parts and with checksums. Blocking and
 * thread-safe.
 */
public record FileCopier(RemoteBucket bucket, CopyContext context) {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final long WHOLE_BYTES_MAX = 2 * ContentPart.SPLIT_BYTES;
    private static final Pattern PARTIAL =
            Pattern.compile("(.*/)?\\.[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\\.part");

    /**
     * Uploads a file. Nothing is stored if it changes while it is read.
     *
     * <p>A change during the commit leaves an outdated object. The failure is then {@linkplain
     * Retries#isTransient transient}, so that the caller replaces it.
     *
     * @param overrides headers that replace those of the attributes
     */
    public ContentMatch upload(
            Path file, String key, ObjectAttributes attributes, Map<String, String> overrides)
            throws IOException {
        Map<String, String> headers = ObjectUpload.headers(attributes);
        headers.putAll(overrides);
        return PinnedFile.with(file, pinned -> upload(file, pinned.path(), key, headers));
    }

    private ContentMatch upload(Path file, Path content, String key, Map<String, String> headers)
            throws IOException {
        DurableFiles.requireRegularIfPresent(content); // Opening a pipe would block.
        FileStamp before = FileStamp.read(content);
        FileStamp.exposeMappedWrites(content);
        try (FileChannel channel = FileChannel.open(content)) {
            if (channel.read(ByteBuffer.allocate(1), before.sizeBytes()) > 0) {
                throw new FileSystemException(
                        file.toString(), null, "it is growing, or its file system reports no size");
            }
        }
        Written written =
                new ObjectUpload(bucket, key, headers, Map.of(), context)
                        .run(
                                ContentPart.split(before.sizeBytes(), WHOLE_BYTES_MAX, Map.of()),
                                (put, part) -> send(file, content, before, put, part));
        if (!before.equals(FileStamp.read(file))) {
            throw new IOException(
                    file + " keeps changing, so its copy is outdated; copy it again with cp");
        }
        return new ContentMatch(List.of(written.etag()), before);
    }

    /** Reads the part twice, because not every store accepts a checksum after the body. */
    private Written send(Path file, Path content, FileStamp before, S3Request put, ContentPart part)
            throws IOException {
        AtomicLong unreadBytes = new AtomicLong(part.sizeBytes());
        RawS3Client.Meter meter =
                sizeBytes -> {
                    context.meter().count(sizeBytes);
                    // The store discards a part whose last piece does not arrive.
                    if (unreadBytes.addAndGet(-sizeBytes) == 0
                            && !before.equals(FileStamp.read(file))) {
                        throw new FileSystemException(
                                file.toString(), null, "it changed during the copy; try again");
                    }
                };
        try (FileChannel channel = FileChannel.open(content)) {
            Map<String, String> md5 =
                    Map.of("content-md5", checksum(channel, part, ChecksumAlgorithm.MD5));
            return Written.of(
                    bucket.client()
                            .upload(
                                    put.withHeaders(md5),
                                    channel.position(part.offset()),
                                    part.sizeBytes(),
                                    meter));
        }
    }

    /** Returns whether a relative path names the temporary file of a download. */
    public static boolean isPartial(String path) {
        return PARTIAL.matcher(path).matches();
    }

    /**
     * Downloads a version. The file appears under its name when it is complete and synced. It
     * grants no more than the file that it replaces, and never replaces a device, pipe or socket.
     */
    public ContentMatch download(RemoteVersion version, Path file, long modifiedMs)
            throws IOException {
        List<ContentPart> uploaded = ContentPart.of(bucket, version);
        List<ContentPart> parts =
                uploaded.isEmpty()
                        ? ContentPart.split(
                                version.listed().sizeBytes(), Long.MAX_VALUE, version.checksums())
                        : uploaded;
        PinnedFile.Action<FileStamp> fill =
                partial -> {
                    ParallelKeys.forEach(
                            parts.stream().filter(part -> part.sizeBytes() > 0).toList(),
                            context.partsInFlightMax(),
                            part ->
                                    Retries.of(
                                            _ -> receive(version.listed(), part, partial.path())));
                    Files.setLastModifiedTime(partial.path(), FileTime.fromMillis(modifiedMs));
                    return FileStamp.read(partial.path());
                };
        FileStamp written =
                PinnedFile.withParent(file, true, parent -> PartialFile.write(parent, file, fill));
        // The rename changes the ctime. Any other difference is the work of another writer.
        FileStamp moved = FileStamp.read(file);
        return new ContentMatch(
                List.of(version.listed().etag()), moved.equalsButCtime(written) ? moved : written);
    }

    private long receive(ListedKeyVersion version, ContentPart part, Path file) throws IOException {
        try (FileChannel channel =
                        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
                ResponseStream body = part.open(bucket, version)) {
            OutputStream out = Channels.newOutputStream(channel.position(part.offset()));
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int count = body.read(buffer); count >= 0; count = body.read(buffer)) {
                out.write(buffer, 0, count);
                context.meter().count(count);
            }
            long receivedBytes = channel.position() - part.offset();
            if (receivedBytes != part.sizeBytes()) {
                throw new ProtocolException(
                        "expected %d bytes, but got %d".formatted(part.sizeBytes(), receivedBytes));
            }
            for (ChecksumAlgorithm algorithm : ChecksumAlgorithm.values()) {
                String expected = part.checksums().get(algorithm.header());
                if (expected != null && !expected.equals(checksum(channel, part, algorithm))) {
                    throw new ProtocolException(
                            "the download does not match the object's " + algorithm);
                }
            }
            return receivedBytes;
        }
    }

    static String checksum(FileChannel file, ContentPart part, ChecksumAlgorithm algorithm)
            throws IOException {
        RunningChecksum checksum = algorithm.start();
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        for (long done = 0; done < part.sizeBytes(); done += buffer.limit()) {
            buffer.clear().limit((int) Math.min(BUFFER_BYTES, part.sizeBytes() - done));
            if (file.read(buffer, part.offset() + done) < 0) {
                throw new EOFException("the file was truncated during the copy");
            }
            checksum.update(buffer.flip());
        }
        return checksum.base64();
    }
}
