package io.cyxcloud.shardstore.engine.index;

import io.cyxcloud.shardstore.engine.log.DiskErrors;
import java.io.EOFException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Collects the signs that an engine's files have changed behind its back. Thread-safe. */
public final class DamageSigns {
    private final AtomicBoolean isSuspect = new AtomicBoolean();
    private volatile Optional<String> reopenReason = Optional.empty();

    /** Notes that some data was damaged, so that more may be. */
    public void add() {
        isSuspect.set(true);
    }

    /** Notes a failure if it shows a damaged index, or a segment that has shrunk or disappeared. */
    public void add(Exception failure) {
        if (failure instanceof EOFException
                || failure instanceof NoSuchFileException
                || (failure instanceof ShardIndex.IndexException && !DiskErrors.isFull(failure))) {
            reopenReason = Optional.of("its files are damaged: " + failure.getMessage());
            add();
        }
    }

    /** Returns whether there is a sign that has not been taken. */
    public boolean isPresent() {
        return isSuspect.get();
    }

    /** Returns whether there has been a sign since the last call. */
    public boolean take() {
        return isSuspect.getAndSet(false);
    }

    /** Describes damage that only reopening the engine repairs. */
    public Optional<String> reopenReason() {
        return reopenReason;
    }
}
