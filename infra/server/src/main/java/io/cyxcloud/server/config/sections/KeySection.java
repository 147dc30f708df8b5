package io.cyxcloud.server.config.sections;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.error.OperatorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Opens the configured master key file. */
public final class KeySection {
    private KeySection() {}

    /** Opens the key file, creating it if necessary. */
    public static KeyRing open(CyxConfig.Ingest config) throws IOException {
        Path keyFile = config.keyFile().toAbsolutePath();
        DurableFiles.createParents(keyFile);
        try {
            if (config.keyPassphrase().toString().isEmpty()) {
                return FileKeyProvider.open(keyFile);
            }
            return FileKeyProvider.open(keyFile, config.keyPassphrase());
        } catch (NoSuchFileException e) {
            throw new OperatorException(e.getFile() + " does not exist (ingest.keyPassphrase)", e);
        } catch (IngestException e) {
            throw new OperatorException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Opens the gateways' key file. It never creates one, because the gateways would not have the
     * new key.
     */
    public static KeyRing openExisting(CyxConfig.Ingest config) throws IOException {
        if (!Files.exists(config.keyFile())) {
            throw new OperatorException(
                    config.keyFile()
                            + " does not exist: expected the gateways' key file (--set"
                            + " ingest.keyFile=FILE)");
        }
        return open(config);
    }
}
