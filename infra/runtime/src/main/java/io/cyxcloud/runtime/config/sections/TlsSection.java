package io.cyxcloud.runtime.config.sections;

import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Validates the {@code tls} configuration section. */
public final class TlsSection {
    private TlsSection() {}

    /** Returns the TLS files after checking that all are readable. */
    public static TlsFiles files(CyxConfig.Tls config) {
        for (Path file : List.of(config.certificate(), config.key(), config.authority())) {
            if (!Files.isReadable(file)) {
                throw new OperatorException(
                        file + " cannot be read; create certificates with 'cyxcloud pki issue'");
            }
        }
        return config.files();
    }
}
