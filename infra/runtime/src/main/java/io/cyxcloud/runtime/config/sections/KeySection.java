package io.cyxcloud.runtime.config.sections;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.crypto.KeyProvider;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Opens the configured master key file. */
public final class KeySection {
    private KeySection() {}

    /** Opens the key file, creating it if necessary. Only for a cluster that has no data yet. */
    public static KeyRing open(CyxConfig.Ingest config) throws IOException {
        return open(config.keyFile(), config.keyPassphrase());
    }

    /** Opens a key file in the same way, with a passphrase file unless that path is empty. */
    public static KeyRing open(Path file, Path passphrase) throws IOException {
        Path keyFile = file.toAbsolutePath();
        DurableFiles.createParents(keyFile);
        try {
            if (passphrase.toString().isEmpty()) {
                return FileKeyProvider.open(keyFile);
            }
            return FileKeyProvider.open(keyFile, passphrase);
        } catch (NoSuchFileException e) {
            throw new OperatorException(e.getFile() + " does not exist (ingest.keyPassphrase)", e);
        } catch (IngestException e) {
            throw new OperatorException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Opens the cluster's key file. It never creates one: a new key could not read the existing
     * data, and the other processes could not read what it encrypts.
     */
    public static KeyRing openExisting(CyxConfig.Ingest config) throws IOException {
        if (!Files.exists(config.keyFile())) {
            throw new OperatorException(
                    config.keyFile()
                            + " does not exist: expected the cluster's key file. Set ingest.keyFile or --key-file, or"
                            + " restore the file. For a new cluster, 'cyxcloud init' creates it");
        }
        return open(config);
    }

    /**
     * Returns keys that call {@link #openExisting} when they are first used. Until that succeeds,
     * every use throws an {@link IngestException} of kind {@code KEY}.
     */
    public static KeyRing openOnFirstUse(CyxConfig.Ingest config) {
        return new KeyRing() {
            private @Nullable KeyRing opened;

            private synchronized KeyRing ring() {
                if (opened == null) {
                    try {
                        opened = openExisting(config);
                    } catch (IOException | OperatorException e) {
                        throw new IngestException(
                                IngestException.Kind.KEY, String.valueOf(e.getMessage()), e);
                    }
                }
                return opened;
            }

            @Override
            public KeyProvider named(String name, String context) {
                return ring().named(name, context);
            }

            @Override
            public WrappedKey wrap(DataKey key) {
                return ring().wrap(key);
            }

            @Override
            public boolean isDestroyed(String kekId) {
                return ring().isDestroyed(kekId);
            }

            @Override
            public DataKey unwrap(WrappedKey wrapped) {
                return ring().unwrap(wrapped);
            }
        };
    }
}
