package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.format.BackupStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Optional;

/** Reports progress after each new file, so that steps continue during a long archiving run. */
record ObservedStore(BackupStore store, Progress progress) implements BackupStore {
    @Override
    public Optional<byte[]> find(String name) throws IOException {
        return store.find(name);
    }

    @Override
    public boolean create(String name, byte[] content) throws IOException {
        boolean created = store.create(name, content);
        try {
            progress.proceed();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
        return created;
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        return store.list(prefix);
    }

    @Override
    public void delete(String name) throws IOException {
        store.delete(name);
    }
}
