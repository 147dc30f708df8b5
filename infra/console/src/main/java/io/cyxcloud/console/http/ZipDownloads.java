package io.cyxcloud.console.http;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.console.core.ContentPolicy;
import io.cyxcloud.console.core.ProxiedRequest;
import io.cyxcloud.console.core.TransferSlots;
import io.cyxcloud.console.core.ZipNames;
import io.cyxcloud.console.http.Authenticator.SignedIn;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.jobs.s3client.http.ResponseStream;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.UriCodec;
import io.cyxcloud.s3.protocol.core.XmlChildren;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams the objects under a prefix as a zip file, without compression. The listing comes first,
 * so that a prefix that is too large is rejected before the download starts. A later failure closes
 * the connection, and the browser reports a failed download. Thread-safe.
 */
final class ZipDownloads {
    static final int ZIPS_MAX = 4;

    private static final Logger LOG = LoggerFactory.getLogger(ZipDownloads.class);
    private static final int ZIPS_PER_OWNER_MAX = 2;

    /** A zip file ends with a directory of all entries, which is kept in memory until then. */
    private static final int ENTRIES_MAX = 50_000;

    private static final int KEY_CHARS_MAX = 4 << 20;
    private static final int LISTING_BYTES_MAX = 8 << 20;
    private static final int WRITE_BYTES = 128 << 10;

    private record Listed(String key, long sizeBytes, Instant modified) {}

    private final GatewayClient gateway;
    private final Authenticator authenticator;
    private final TransferSlots slots = new TransferSlots(ZIPS_MAX, ZIPS_PER_OWNER_MAX);

    ZipDownloads(GatewayClient gateway, Authenticator authenticator) {
        this.gateway = gateway;
        this.authenticator = authenticator;
    }

    /** Handles {@code GET /s3/zip?bucket=&prefix=}. Call it on the event loop. */
    void start(RoutingContext call) {
        SignedIn user = authenticator.session(call);
        Query query = Query.parse(call.request().query());
        String bucket = Objects.requireNonNullElse(query.first("bucket"), "");
        if (bucket.isEmpty()
                || !query.parameters().stream().allMatch(p -> p.name().matches("bucket|prefix"))) {
            throw AdminException.invalid("expected the parameter bucket, and optionally prefix");
        }
        String owner = user.caller().credential().ownerId();
        if (!slots.tryAcquire(owner)) {
            throw AdminException.unavailable(
                    "too many zip downloads are in progress; try again when one has finished");
        }
        Download download =
                new Download(
                        call,
                        call.vertx().getOrCreateContext(),
                        user,
                        bucket,
                        Objects.requireNonNullElse(query.first("prefix"), ""));
        Thread.ofVirtual()
                .name("console-zip")
                .start(() -> {
                    try {
                        try {
                            download.write();
                        } finally {
                            slots.release(owner);
                        }
                        var _ = call.response().end();
                    } catch (IOException | RuntimeException e) {
                        download.fail(e);
                    }
                });
    }

    /** One download. As a stream, it sends the response's head with the first bytes. */
    private final class Download extends OutputStream {
        private final RoutingContext call;
        private final Context context;
        private final SignedIn user;
        private final String bucket;
        private final String prefix;

        Download(
                RoutingContext call, Context context, SignedIn user, String bucket, String prefix) {
            this.call = call;
            this.context = context;
            this.user = user;
            this.bucket = bucket;
            this.prefix = prefix;
        }

        void write() throws IOException {
            List<Listed> objects = list();
            if (objects.isEmpty()) {
                throw AdminException.notFound("there are no objects under this prefix");
            }
            List<String> names = ZipNames.of(objects.stream().map(this::path).toList());
            // Not closed after a failure, which would make a valid file of what has been written.
            ZipOutputStream zip = new ZipOutputStream(new BufferedOutputStream(this, WRITE_BYTES));
            zip.setLevel(Deflater.NO_COMPRESSION);
            for (int i = 0; i < objects.size(); i++) {
                ZipEntry entry = new ZipEntry(names.get(i));
                entry.setLastModifiedTime(FileTime.from(objects.get(i).modified()));
                zip.putNextEntry(entry);
                if (!entry.isDirectory()) {
                    try (ResponseStream body = get(objects.get(i).key(), "")) {
                        body.transferTo(zip);
                    }
                }
            }
            zip.close();
        }

        /** Returns the key below the prefix's directory. Only an empty object is a directory. */
        private String path(Listed object) {
            String path = object.key().substring(prefix.lastIndexOf('/') + 1);
            return object.sizeBytes() > 0 && path.endsWith("/") ? path + "_" : path;
        }

        private List<Listed> list() throws IOException {
            List<Listed> objects = new ArrayList<>();
            long keyChars = 0;
            String token = null;
            do {
                XmlElement page;
                try (ResponseStream body =
                        get(
                                "",
                                "list-type=2&encoding-type=url&prefix="
                                        + UriCodec.encode(prefix)
                                        + (token == null
                                                ? ""
                                                : "&continuation-token="
                                                        + UriCodec.encode(token)))) {
                    page =
                            XmlElement.parseResponse(
                                    body.readNBytes(LISTING_BYTES_MAX), "ListBucketResult");
                }
                for (XmlElement item : page.all("Contents")) {
                    Listed object =
                            new Listed(
                                    URLDecoder.decode(
                                            XmlChildren.required(item, "Key").text(),
                                            StandardCharsets.UTF_8),
                                    XmlChildren.number(item, "Size"),
                                    Instant.parse(
                                            XmlChildren.required(item, "LastModified").text()));
                    keyChars += object.key().length();
                    // The marker of the prefix's own directory corresponds to the zip file itself.
                    if (object.sizeBytes() > 0 || !path(object).isEmpty()) {
                        objects.add(object);
                    }
                }
                if (objects.size() > ENTRIES_MAX || keyChars > KEY_CHARS_MAX) {
                    throw AdminException.invalid(
                            "a zip file holds at most %d objects and %d MiB of keys; choose a smaller prefix, or use an S3 client"
                                    .formatted(ENTRIES_MAX, KEY_CHARS_MAX >> 20));
                }
                token = page.childText("NextContinuationToken");
            } while (token != null);
            return objects;
        }

        private ResponseStream get(String key, String query) throws IOException {
            if (call.response().closed()) {
                throw new IOException("the browser has closed its connection");
            }
            var request = new ProxiedRequest("GET", bucket, key, Query.parse(query), false);
            try {
                return ResponseStream.send(context, () -> gateway.open(user, request, Map.of()))
                        .requireSuccess();
            } catch (RejectedRequestException e) {
                throw new AdminException(
                        e.status(), "cannot read %s/%s: %s".formatted(bucket, key, e.getMessage()));
            }
        }

        @Override
        public void write(int octet) throws IOException {
            write(new byte[] {(byte) octet}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            HttpServerResponse response = call.response();
            if (!response.headWritten()) {
                ContentPolicy.confinement().forEach(response::putHeader);
                String name = (bucket + "/" + prefix).replaceFirst("/+$", "") + ".zip";
                response.setChunked(true)
                        .putHeader("Content-Type", "application/zip")
                        .putHeader(
                                "Content-Disposition",
                                ContentPolicy.disposition("attachment", name));
            }
            ResponseStream.await(
                    response.write(Buffer.buffer(length).appendBytes(bytes, offset, length)));
        }

        void fail(Exception failure) {
            if (call.response().closed()) {
                return;
            }
            if (call.response().headWritten()) {
                LOG.warn("aborted a zip download from bucket {}: {}", bucket, failure.getMessage());
                var _ = call.request().connection().close();
            } else if (failure instanceof IOException) {
                JsonCalls.fail(call, 502, "the console cannot read from the S3 gateway; try again");
            } else {
                JsonCalls.fail(call, failure);
            }
        }
    }
}
