package io.cyxcloud.jobs.migration;

import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.s3.protocol.core.Headers;
import java.io.IOException;
import java.util.Objects;

/** The software behind the source of a migration. */
enum SourceKind {
    MINIO("MinIO"),
    AMAZON("AmazonS3"),
    CEPH("Ceph Object Gateway"),
    CYXCLOUD("CyxCloud"),
    SEAWEEDFS("SeaweedFS"),
    /** It may be any of the others, behind a proxy. */
    UNKNOWN("");

    /** The start of its Server header. */
    private final String server;

    SourceKind(String server) {
        this.server = server;
    }

    /** Asks a source. Blocks. */
    static SourceKind of(RemoteBucket source) throws IOException {
        Headers head = source.head("");
        String named = head == null ? "" : Objects.toString(head.first("server"), "");
        for (SourceKind kind : values()) {
            if (kind != UNKNOWN && named.startsWith(kind.server)) {
                return kind;
            }
        }
        return respondsAsMinio(source) ? MINIO : UNKNOWN;
    }

    /**
     * MinIO rejects a dot segment in a parameter with its own error code, before it checks any
     * permission. Unlike a header or an admin path, that passes every proxy that S3 clients can
     * use.
     */
    private static boolean respondsAsMinio(RemoteBucket source) throws IOException {
        S3Request listing =
                source.request("GET", "")
                        .with("list-type", "2")
                        .with("max-keys", "1")
                        .with("prefix", "../");
        try {
            var _ = source.client().read(listing);
            return false;
        } catch (RejectedRequestException e) {
            // A store may respond to this prefix with 500 every time, so that is not retried.
            if (e.isTransient() && e.status() != 500) {
                throw e;
            }
            return e.code().startsWith("XMinio");
        }
    }
}
