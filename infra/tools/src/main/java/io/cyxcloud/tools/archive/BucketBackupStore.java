package io.cyxcloud.tools.archive;

import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.tools.transfer.S3Bucket;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Optional;

/**
 * A backup in an S3 bucket. The endpoint must honor {@code If-None-Match: *}.
 *
 * @param prefix the key prefix of the files; empty or ending in a slash
 */
public record BucketBackupStore(S3Bucket bucket, String prefix) implements BackupStore {
    @Override
    public Optional<byte[]> find(String name) throws IOException {
        try {
            return bucket.get(prefix + name);
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    @Override
    public boolean create(String name, byte[] content) throws IOException {
        try {
            return bucket.putIfAbsent(prefix + name, content);
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    @Override
    public List<String> list(String start) throws IOException {
        try {
            return bucket.list(prefix + start).stream()
                    .map(key -> key.substring(prefix.length()))
                    .toList();
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            bucket.delete(prefix + name);
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    private static IOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException();
    }

    @Override
    public String toString() {
        return bucket + (prefix.isEmpty() ? "" : ", " + prefix);
    }
}
