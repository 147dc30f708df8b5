package io.cyxcloud.ingest.keys;

import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.crypto.KeyProvider;
import io.cyxcloud.ingest.error.IngestException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps data keys with the keys of a {@link KeyFile}. The file is polled during use, so changes
 * made by {@code cyxcloud keys} take effect within a second. Thread-safe.
 */
public final class FileKeyProvider implements KeyRing {
    private static final Logger LOG = LoggerFactory.getLogger(FileKeyProvider.class);
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Identifies one version of the file. Replacing the file changes the stamp. */
    private record FileStamp(@Nullable Object file, long modifiedMs, long sizeBytes) {
        static final FileStamp MISSING = new FileStamp(null, 0, 0);

        static FileStamp of(Path path) {
            try {
                BasicFileAttributes now = Files.readAttributes(path, BasicFileAttributes.class);
                return new FileStamp(now.fileKey(), now.lastModifiedTime().toMillis(), now.size());
            } catch (IOException e) {
                return MISSING;
            }
        }
    }

    private interface PassphraseAction<T> {
        T run(@Nullable Passphrase passphrase) throws IOException;
    }

    private record LoadedKeys(KeySet keys, FileStamp stamp, long checkedNs) {}

    private final Path file;
    private final @Nullable Path passphrase;
    private volatile LoadedKeys loaded;

    private FileKeyProvider(Path file, @Nullable Path passphrase) throws IOException {
        this.file = file;
        this.passphrase = passphrase;
        if (!Files.exists(file)) {
            withPassphrase(opened -> {
                KeyFile.createIfAbsent(file, opened);
                return file;
            });
        }
        // taken before the read, so that a later change is detected
        FileStamp stamp = FileStamp.of(file);
        this.loaded = new LoadedKeys(read(), stamp, System.nanoTime());
    }

    /**
     * Opens an unlocked key file, creating it with mode 600 if it does not exist.
     *
     * @throws IngestException {@code KEY} if the file is readable by other users, locked or damaged
     */
    public static FileKeyProvider open(Path file) throws IOException {
        return new FileKeyProvider(file, null);
    }

    /**
     * Opens a passphrase-protected key file, creating it if it does not exist.
     *
     * @param passphrase the file that contains the passphrase
     * @throws IngestException {@code KEY} if the file is unusable or the passphrase is wrong
     */
    public static FileKeyProvider open(Path file, Path passphrase) throws IOException {
        return new FileKeyProvider(file, passphrase);
    }

    @Override
    public WrappedKey wrap(DataKey key) {
        return new NamedKey(KeySet.MASTER, "").wrap(key);
    }

    @Override
    public DataKey unwrap(WrappedKey wrapped) {
        return new NamedKey(KeySet.MASTER, "").unwrap(wrapped);
    }

    @Override
    public boolean isDestroyed(String kekId) {
        return keys().destroyed().contains(kekId);
    }

    @Override
    public KeyProvider named(String name, String context) {
        KeySet keys = keys().hasName(name) ? keys() : reloadIfChanged(); // it may be new
        var _ = keys.versionForWrapping(name, System.currentTimeMillis());
        return new NamedKey(name, context);
    }

    /** A named key bound to one encryption context. */
    private final class NamedKey implements KeyProvider {
        private final String name;
        private final String context;

        NamedKey(String name, String context) {
            this.name = name;
            this.context = context;
        }

        @Override
        public WrappedKey wrap(DataKey key) {
            KeySet.Version version = keys().versionForWrapping(name, System.currentTimeMillis());
            return KeyWrap.wrap(
                    version.key(), version.id(), context, KeyWrap.randomNoncePrefix(), key);
        }

        @Override
        public DataKey unwrap(WrappedKey wrapped) {
            KeySet keys = keys();
            if (!keys.has(wrapped.kekId())) {
                keys = reloadIfChanged(); // another gateway may have loaded a new key version first
            }
            KeySet.Version version = keys.versionForUnwrapping(name, wrapped.kekId());
            return KeyWrap.unwrap(version.key(), context, wrapped);
        }
    }

    private KeySet keys() {
        LoadedKeys now = loaded;
        return System.nanoTime() - now.checkedNs < POLL_INTERVAL_NS ? now.keys : reloadIfChanged();
    }

    /** Returns the file's current keys, or the previous keys if the file is unusable. */
    private synchronized KeySet reloadIfChanged() {
        LoadedKeys before = loaded;
        FileStamp stamp = FileStamp.of(file);
        KeySet keys = before.keys;
        if (!stamp.equals(before.stamp)) {
            try {
                keys = read();
                LOG.info("reloaded keys from changed file {}", file);
            } catch (IOException | IngestException e) {
                LOG.error(
                        "cannot reload changed key file {}, keeping the previous keys: {}",
                        file,
                        e.getMessage());
            }
        }
        loaded = new LoadedKeys(keys, stamp, System.nanoTime());
        return keys;
    }

    private KeySet read() throws IOException {
        return withPassphrase(opened -> KeyFile.read(file, opened));
    }

    private <T> T withPassphrase(PassphraseAction<T> step) throws IOException {
        if (passphrase == null) {
            return step.run(null);
        }
        try (Passphrase opened = Passphrase.read(passphrase)) {
            return step.run(opened);
        }
    }
}
