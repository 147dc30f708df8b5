package io.cyxcloud.infra.roles;

import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.infra.OperatorException;
import io.cyxcloud.infra.config.CyxConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Validates the {@code tls} configuration section.
 */
final class TlsSection {
    private TlsSection() {}

    /**
 * Returns the TLS files after checking that all are readable.
 */
    static TlsFiles files(CyxConfig.Tls config) {
        for (Path file : List.of(config.certificate(), config.key(), config.authority())) {
            if (!Files.isReadable(file)) {
                throw new OperatorException(
                        file + " cannot be read; create certificates with 'cyxcloud pki issue'");
            }
        }
        return new TlsFiles(config.certificate(), config.key(), config.authority());
    }
}
