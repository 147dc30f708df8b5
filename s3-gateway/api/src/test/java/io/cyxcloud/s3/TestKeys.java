package io.cyxcloud.s3;

import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** Prepares the key file of a gateway that has not started yet. */
final class TestKeys {
    private TestKeys() {}

    /** Creates the file with these named keys. */
    static void create(Path file, String... names) {
        try {
            var _ = FileKeyProvider.open(file);
            for (String name : names) {
                KeyFile.change(file, null, keys -> keys.create(name, 0));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
