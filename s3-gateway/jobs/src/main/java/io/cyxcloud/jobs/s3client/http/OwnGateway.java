package io.cyxcloud.jobs.s3client.http;

import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.sections.ConsoleSection;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.auth.RequestAuthorizer;
import io.cyxcloud.s3.auth.core.RequestSigner;
import java.net.URI;
import java.nio.file.Path;

/** Connects background work to this cluster's S3 endpoint. No bucket policy binds it. */
public final class OwnGateway {
    private OwnGateway() {}

    /** Opens a client of the configured gateway, with the root key. The caller must close it. */
    public static RawS3Client open(CyxConfig config) {
        return open(
                config,
                RootCredentials.read(config.gateway().credentials()),
                ConsoleSection.gateway(config));
    }

    /** Opens a client of one of this cluster's gateways. The caller must close it. */
    public static RawS3Client open(CyxConfig config, RootCredentials root, URI endpoint) {
        String certificate = config.gateway().tlsCertificate();
        return RawS3Client.ofGateway(
                        endpoint,
                        new RequestSigner(
                                root.accessKey(),
                                root.secret(),
                                null,
                                config.gateway().region(),
                                "s3"),
                        certificate.isEmpty() ? null : Path.of(certificate))
                .sending(RequestAuthorizer.INTERNAL_HEADER, "true");
    }
}
