package io.cyxcloud.ingest.seal;

import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.IngestException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps data keys with the keys of a {@link KeyFile}. The file is polled during use, so changes made by {@code cyxcloud keys} take effect within a second. Thread-safe.
 */
public final class FileKeyProvider implements KeyRing {
    private static final Logger LOG = LoggerFactory.getLogger(FileKeyProvider.class);
    private static final long LOOK_EVERY_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
 * Identifies one version of the file. Replacing the file changes the stamp.
 */
    private record Stamp(@Nullable Object file, long modifiedMs, long sizeBytes) {
        static final Stamp GONE = new Stamp(null, 0, 0);

        static Stamp of(Path path) {
            try {
                BasicFileAttributes now = Files.readAttributes(path, BasicFileAttributes.class);
                return new Stamp(now.fileKey(), now.lastModifiedTime().toMillis(), now.size());
            } catch (IOException e) {
                return GONE;
            }
        }
    }

    private interface WithPassphrase<T> {
        T take(@Nullable Passphrase passphrase) throws IOException;
    }

    private record Known(KeySet keys, Stamp stamp, long lookedNs) {}

    private final Path file;
    private final @Nullable Path passphrase;
    private volatile Known known;

    private FileKeyProvider(Path file, @Nullable Path passphrase) throws IOException {
        this.file = file;
        this.passphrase = passphrase;
        if (!Files.exists(file)) {
            with(opened -> {
                KeyFile.make(file, opened);
                return file;
            });
        }
        Stamp stamp = Stamp.of(file); // taken before the read, so that a later change is detected
        this.known = new Known(read(), stamp, System.nanoTime());
    }

    /**
 * Opens an unlocked key file, creating it with mode 600 if it does not exist.
 * @throws IngestException {@code KEY} if the file is readable by other users, locked or damaged
 */
    public static FileKeyProvider open(Path file) throws IOException {
        return new FileKeyProvider(file, null);
    }

    /**
 * Opens a passphrase-protected key file, creating it if it does not exist.
 * @param passphrase the file that contains the passphrase
 * @throws IngestException {@code KEY} if the file is unusable or the passphrase is wrong
 */
    public static FileKeyProvider open(Path file, Path passphrase) throws IOException {
        return new FileKeyProvider(file, passphrase);
    }

    @Override
    public WrappedKey wrap(DataKey key) {
        return new Named(KeySet.OWN, "").wrap(key);
    }

    @Override
    public DataKey unwrap(WrappedKey wrapped) {
        return new Named(KeySet.OWN, "").unwrap(wrapped);
    }

    @Override
    public KeyProvider named(String name, String context) {
        var _ = keys().wrapping(name, System.currentTimeMillis());
        return new Named(name, context);
    }

    /**
 * A named key bound to one encryption context.
 */
    private final class Named implements KeyProvider {
        private final String name;
        private final String context;

        Named(String name, String context) {
            this.name = name;
            this.context = context;
        }

        @Override
        public WrappedKey wrap(DataKey key) {
            KeySet.Version by = keys().wrapping(name, System.currentTimeMillis());
            return KeyWrap.wrap(by.key(), by.id(), context, KeyWrap.freshPrefix(), key);
        }

        @Override
        public DataKey unwrap(WrappedKey wrapped) {
            KeySet keys = keys();
            if (!keys.has(wrapped.kekId())) {
                keys = look(); // another gateway may have loaded a new key version first
            }
            KeySet.Version by = keys.unwrapping(name, wrapped.kekId());
            return KeyWrap.unwrap(by.key(), context, wrapped);
        }
    }

    private KeySet keys() {
        Known now = known;
        return System.nanoTime() - now.lookedNs < LOOK_EVERY_NS ? now.keys : look();
    }

    /**
 * Returns the file's current keys, or the previous keys if the file is unusable.
 */
    private synchronized KeySet look() {
        Known before = known;
        Stamp stamp = Stamp.of(file);
        KeySet keys = before.keys;
        if (!stamp.equals(before.stamp)) {
            try {
                keys = read();
                LOG.info("reloaded keys from changed file {}", file);
            } catch (IOException | IngestException e) {
                LOG.error("cannot reload changed key file {}, keeping the previous keys: {}", file, e.getMessage());
            }
        }
        known = new Known(keys, stamp, System.nanoTime());
        return keys;
    }

    private KeySet read() throws IOException {
        return with(opened -> KeyFile.read(file, opened));
    }

    private <T> T with(WithPassphrase<T> step) throws IOException {
        if (passphrase == null) {
            return step.take(null);
        }
        try (Passphrase opened = Passphrase.read(passphrase)) {
            return step.take(opened);
        }
    }
}
