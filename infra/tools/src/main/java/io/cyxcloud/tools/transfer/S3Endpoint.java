package io.cyxcloud.tools.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cyxcloud.events.net.HttpUrl;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.jobs.copy.BucketPage;
import io.cyxcloud.jobs.copy.ListedContent;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.copy.Retries;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.copy.core.ListingPage;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.XmlChildren;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import io.cyxcloud.tools.transfer.core.TransferItem;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;

/**
 * The requests of the commands to an S3 endpoint. They are repeated after transient failures, and
 * then throw {@link OperatorException}. Blocking and thread-safe.
 */
public final class S3Endpoint implements AutoCloseable {
    /** The most keys that S3 deletes in one request. */
    public static final int DELETE_BATCH_MAX = 1_000;

    /** Keys may have these characters, but XML 1.0 cannot express them. */
    private static final Pattern NOT_IN_XML =
            Pattern.compile("[\\x00-\\x1F\\x{FFFE}\\x{FFFF}&&[^\\t\\n\\r]]");

    /** A busy endpoint can take long to acknowledge an upload. */
    static final Duration SILENCE_MAX = Duration.ofMinutes(2);

    private final RawS3Client client;
    private final String region;
    private final Duration silenceMax;
    private final Runnable onClose;

    /** A bucket in a listing. */
    public record Bucket(String name, @Nullable Instant creationDate) {}

    public S3Endpoint(S3Connection connection) {
        this(connection, () -> {});
    }

    /**
     * Creates a client for an endpoint that is served only for it.
     *
     * @param onClose runs after the client has closed
     */
    public S3Endpoint(S3Connection connection, Runnable onClose) {
        this(connection, SILENCE_MAX, onClose);
    }

    S3Endpoint(S3Connection connection, Duration silenceMax, Runnable onClose) {
        this.client = connection.open(silenceMax);
        this.region = connection.region();
        this.silenceMax = silenceMax;
        this.onClose = onClose;
    }

    /** Parses an endpoint's URL, or throws an {@link OperatorException} that names its source. */
    public static URI parseUrl(String source, String text) {
        return HttpUrl.parseOrigin(text)
                .orElseThrow(() ->
                        new OperatorException(
                                "invalid %s '%s': expected http://HOST:PORT, without a user, bucket or path"
                                        .formatted(
                                                source,
                                                text.replaceFirst(
                                                        "(?s)^(\\w+://)?.*@", "$1...@"))));
    }

    /** Returns a provider of one fixed key pair. */
    public static AwsCredentialsProvider keyPair(String accessKey, String secret) {
        return StaticCredentialsProvider.create(AwsBasicCredentials.create(accessKey, secret));
    }

    RemoteBucket bucket(String name) {
        return RemoteBucket.current(client, name);
    }

    ListedContent content(Remote object, String etag, long sizeBytes) {
        return new ListedContent(bucket(object.bucket()), object.key(), etag, sizeBytes);
    }

    /** Passes every bucket of the caller to the sink, one page at a time. */
    public void buckets(Consumer<Bucket> sink) {
        String token = null;
        do {
            S3Request next =
                    S3Request.of("GET", "", "")
                            .with("max-buckets", "10000")
                            .with("continuation-token", token);
            BucketPage page = request(_ -> BucketPage.parse(client.readXml(next)));
            for (XmlElement bucket : page.buckets()) {
                String created = bucket.childText("CreationDate");
                sink.accept(
                        new Bucket(
                                XmlChildren.required(bucket, "Name").text(),
                                created == null
                                        ? null
                                        : Instant.ofEpochMilli(IsoTime.parse(created))));
            }
            token = page.token();
        } while (!token.isEmpty());
    }

    /** Creates a bucket in the signing region. */
    public void createBucket(String name) {
        var _ = mayHaveBucket(name);
        byte[] body = bucketConfiguration(region).getBytes(UTF_8);
        if (request(_ -> client.call(S3Request.of("PUT", name, ""), body)).has("etag")) {
            throw new OperatorException(
                    "the endpoint stored an object named '%s' instead of a bucket. Delete it, and remove the bucket from the endpoint's host name"
                            .formatted(name));
        }
    }

    /**
     * Returns false if a bucket is known to be missing. Throws if its name may address an object,
     * as it does if the endpoint's host name selects a bucket. Call it before a bucket is created
     * or deleted.
     */
    boolean mayHaveBucket(String name) {
        try {
            var _ =
                    request(_ ->
                            BucketPage.parse(
                                    client.readXml(
                                            S3Request.of("GET", "", "").with("max-buckets", "1"))));
            return true;
        } catch (OperatorException e) {
            if (!(e.getCause() instanceof RejectedRequestException rejected
                    && rejected.code().equals("AccessDenied"))) {
                throw e;
            }
        }
        try {
            if (request(_ -> client.call(S3Request.of("HEAD", name, ""))).has("etag")) {
                throw new OperatorException(
                        "'%s' is an object; remove the bucket from the endpoint's host name"
                                .formatted(name));
            }
            return true;
        } catch (OperatorException e) {
            return switch (RejectedRequestException.statusOf(e)) {
                case 404 -> false;
                case 403 ->
                        throw new OperatorException(
                                "AccessDenied: the command needs s3:ListAllMyBuckets or s3:ListBucket too, to check that '%s' is no object"
                                        .formatted(name),
                                e);
                default -> throw e;
            };
        }
    }

    static String bucketConfiguration(String region) {
        return region.equals("us-east-1")
                ? ""
                : XmlWriter.document("CreateBucketConfiguration")
                        .text("LocationConstraint", region)
                        .finish();
    }

    /** Enables versioning on a bucket. */
    public void enableVersioning(String bucket) {
        call(
                S3Request.of("PUT", bucket, "").with("versioning", ""),
                XmlWriter.document("VersioningConfiguration").text("Status", "Enabled").finish());
    }

    /**
     * Lists all objects with a prefix, in key order.
     *
     * @param sink receives each object with its full key
     */
    public void list(Remote prefix, Consumer<TransferItem> sink) {
        pages(prefix, false, Map.of())
                .forEach(page -> page.versions().forEach(one -> sink.accept(item(one))));
    }

    /** Lists one level below a prefix. Deeper keys are reported as common prefixes. */
    public void listDirectory(
            Remote prefix, Consumer<String> directories, Consumer<TransferItem> sink) {
        pages(prefix, false, Map.of("delimiter", "/"))
                .forEach(page -> {
                    page.prefixes().forEach(directories);
                    page.versions().forEach(one -> sink.accept(item(one)));
                });
    }

    private static TransferItem item(ListedKeyVersion object) {
        return new TransferItem(
                object.key(), object.sizeBytes(), object.modifiedMs(), object.etag());
    }

    /** Requests each page when the stream reaches it. */
    Stream<ListingPage> pages(Remote prefix, boolean versions, Map<String, String> query) {
        RemoteBucket bucket = new RemoteBucket(client, prefix.bucket(), versions, false);
        Function<Map<String, String>, Optional<ListingPage>> read =
                position -> {
                    Map<String, String> all = new TreeMap<>(query);
                    all.putAll(position);
                    return Optional.of(
                            request(_ -> bucket.page(prefix.key(), all, DELETE_BATCH_MAX)));
                };
        return Stream.iterate(
                        read.apply(Map.of()),
                        Optional::isPresent,
                        page ->
                                page.map(ListingPage::next)
                                        .filter(next -> !next.isEmpty())
                                        .flatMap(read))
                .map(Optional::orElseThrow);
    }

    /** Returns an object's size and modification time. */
    public TransferItem find(Remote object) {
        Headers head = head(object, null);
        return item(request(_ -> RemoteBucket.described(object.key(), null, head)));
    }

    /** Returns the headers of an object, or of one of its versions. */
    public Headers head(Remote object, @Nullable String versionId) {
        return request(_ -> client.call(object.request("HEAD", versionId)));
    }

    /**
     * Returns the tags of an object, or of one of its versions. An endpoint that does not implement
     * tagging has none.
     */
    public Map<String, String> tags(Remote object, @Nullable String versionId) {
        Map<String, String> tags = new TreeMap<>();
        for (XmlElement set :
                request(_ ->
                                bucket(object.bucket())
                                        .xml(object.request("GET", versionId), "tagging"))
                        .all("TagSet")) {
            set.children()
                    .forEach(tag ->
                            tags.put(
                                    XmlChildren.required(tag, "Key").text(),
                                    Objects.toString(tag.childText("Value"), "")));
        }
        return tags;
    }

    /**
     * Opens the content of an object. The caller must close it.
     *
     * @param range the value of a Range header, or null for all bytes
     */
    public InputStream read(Remote object, @Nullable String versionId, @Nullable String range) {
        return request(_ ->
                client.open(
                        object.request("GET", versionId)
                                .withHeaders(range == null ? Map.of() : Map.of("range", range))));
    }

    /** Deletes up to {@link #DELETE_BATCH_MAX} objects. Missing objects count as deleted. */
    public void delete(String bucket, List<String> keys) {
        deleteVersions(
                bucket,
                keys.stream()
                        .map(key -> new ListedKeyVersion(key, null, false, true, "", 0, 0))
                        .toList(),
                false);
    }

    void deleteVersions(String bucket, List<ListedKeyVersion> all, boolean byIds) {
        List<ListedKeyVersion> batch = new ArrayList<>();
        for (ListedKeyVersion version : all) {
            if (NOT_IN_XML.matcher(version.key()).find()) {
                call(
                        new Remote(bucket, version.key())
                                .request("DELETE", byIds ? version.id() : null),
                        "");
            } else {
                batch.add(version);
            }
        }
        if (!batch.isEmpty()) {
            deleteBatch(bucket, batch, byIds);
        }
    }

    private void deleteBatch(String bucket, List<ListedKeyVersion> all, boolean byIds) {
        XmlWriter xml = XmlWriter.document("Delete").text("Quiet", true);
        for (ListedKeyVersion version : all) {
            xml.open("Object").text("Key", version.key());
            if (byIds && version.id() != null) {
                xml.text("VersionId", version.id());
            }
            xml.close();
        }
        byte[] document = xml.finish().getBytes(UTF_8);
        List<XmlElement> errors =
                request(_ ->
                                client.callXml(
                                        S3Request.of("POST", bucket, "").with("delete", ""),
                                        document))
                        .root()
                        .all("Error");
        if (!errors.isEmpty()) {
            throw new OperatorException(
                    "%d of %s could not be deleted: %s: %s"
                            .formatted(
                                    errors.size(),
                                    Plural.of(all.size(), "object"),
                                    errors.getFirst().childText("Key"),
                                    errors.getFirst().childText("Message")));
        }
    }

    void call(S3Request request, String body) {
        var _ = request(_ -> client.call(request, body.getBytes(UTF_8)));
    }

    XmlElement xml(S3Request request) {
        return request(_ -> client.readXml(request));
    }

    /** Runs a step that transfers no object data. It is not repeated after a timeout. */
    <T> T request(Retries.Step<T> step) {
        return transfer(isRetry -> {
            long startNs = System.nanoTime();
            try {
                return step.run(isRetry);
            } catch (IOException e) {
                if (!(e instanceof RejectedRequestException)
                        && System.nanoTime() - startNs >= silenceMax.toNanos()) {
                    throw new OperatorException(
                            "the endpoint did not respond; check that it is still running", e);
                }
                throw e;
            }
        });
    }

    /** Runs a step that may take any time. */
    static <T> T transfer(Retries.Step<T> step) {
        try {
            return Retries.of(step);
        } catch (IOException e) {
            throw new OperatorException(text(e), e);
        }
    }

    /** Describes a failure for the user. */
    static String text(IOException failure) {
        return switch (failure) {
            // A response to HEAD has no error code.
            case RejectedRequestException e
                    when e.status() == 404 && Set.of("", "NoSuchKey").contains(e.code()) ->
                    "there is no such object";
            default -> OperatorException.describe(failure);
        };
    }

    @Override
    public void close() {
        client.close();
        onClose.run();
    }
}
