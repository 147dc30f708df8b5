package io.cyxcloud.s3.encryption;

import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.Encryption.CustomerKeyEncryption;
import io.cyxcloud.events.object.Encryption.KmsEncryption;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectTemplate;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.crypto.KeyProvider;
import io.cyxcloud.ingest.keys.ClientKey;
import io.cyxcloud.ingest.keys.KeyChoice;
import io.cyxcloud.s3.encryption.core.CustomerKey;
import io.cyxcloud.s3.encryption.core.RequestedEncryption;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.S3Call;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The encryption key for one object body, resolved from the request and the object's metadata.
 *
 * @param encryption the encryption metadata stored with the object; null for the cluster key
 * @param responseHeaders the response headers that report the encryption
 */
public record BodyEncryption(
        Backend defaultBackend,
        KeyChoice choice,
        @Nullable Encryption encryption,
        Map<String, String> responseHeaders) {
    /** S3's name for the default key, used when a client requests SSE-KMS without a key id. */
    public static final String DEFAULT_KMS_KEY = "aws/s3";

    /**
     * Returns the backend that reads and writes the body with this key.
     *
     * @throws io.cyxcloud.ingest.error.IngestException if the named key does not exist or is
     *     disabled
     */
    public Backend backend() {
        return defaultBackend.withKey(choice);
    }

    /**
     * Returns the backend for writing an object, which labels the stream with the object's
     * metadata.
     */
    public Backend backendForWrite(S3Call call, ObjectAttributes attributes) {
        return backend().withOrigin(StreamOrigin.of(call.bucketName(), call.key(), attributes));
    }

    /** Returns the backend for writing a part. */
    public Backend backendForWrite(
            S3Call call, UploadId upload, int number, ObjectTemplate template) {
        return backend()
                .withOrigin(
                        new StreamOrigin(
                                call.bucketName(),
                                call.key(),
                                upload,
                                number,
                                template.attributes()));
    }

    /**
     * Resolves the key of a new object or upload from the request headers, falling back to the
     * bucket default.
     */
    public static BodyEncryption ofNew(S3Call call) {
        return switch (RequestedEncryption.of(call.headers())) {
            case RequestedEncryption.Unspecified(boolean bucketKey) ->
                    call.bucketEncryption().byDefault()
                                    instanceof RequestedEncryption.SseKms managed
                            ? of(call, managed, managed.bucketKey() || bucketKey)
                            : ofClusterKey(call);
            case RequestedEncryption.SseS3 _ -> ofClusterKey(call);
            case RequestedEncryption.SseKms managed -> of(call, managed, managed.bucketKey());
            case RequestedEncryption.SseC(CustomerKey key) -> {
                requireCustomerKeysAllowed(call);
                ClientKey client = client(call, key);
                yield new BodyEncryption(
                        call.backend(), _ -> client, client.fingerprint(), key.responseHeaders());
            }
        };
    }

    /**
     * Resolves the key of a part from its upload. An SSE-C key must be sent again with every part.
     */
    public static BodyEncryption ofPart(S3Call call, ObjectTemplate upload) {
        if (upload.attributes().encryption() instanceof CustomerKeyEncryption) {
            requireCustomerKeysAllowed(call);
        }
        CustomerKey key = CustomerKey.of(call.headers());
        if (key != null && !(upload.attributes().encryption() instanceof CustomerKeyEncryption)) {
            throw S3Error.INVALID_REQUEST.failure(
                    "The multipart upload initiate did not request encryption. Please resend the"
                            + " request without sending encryption parameters.");
        }
        return of(
                call,
                upload.attributes().encryption(),
                key,
                "The multipart upload initiate requested encryption. Subsequent part requests must"
                        + " include the appropriate encryption parameters.");
    }

    private static void requireCustomerKeysAllowed(S3Call call) {
        if (call.bucketEncryption().blocksCustomerKeys()) {
            throw S3Error.ACCESS_DENIED.failure(
                    "This bucket has blocked uploads with customer-provided keys (SSE-C). Use another type of server-side encryption.");
        }
    }

    /**
     * Resolves the key that stored metadata names.
     *
     * @throws S3Exception InvalidRequest for a customer-provided key
     */
    public static BodyEncryption ofManaged(S3Call call, @Nullable Encryption encryption) {
        return of(
                call,
                encryption,
                null,
                "The operation does not support objects that are encrypted with SSE-C.");
    }

    /**
     * Returns the same data keys, wrapped by another key.
     *
     * @throws io.cyxcloud.ingest.error.IngestException if either key does not exist or is disabled
     */
    public List<WrappedKey> rewrap(List<WrappedKey> dataKeys, BodyEncryption to) {
        KeyProvider source = backend().inline().keys();
        KeyProvider target = to.backend().inline().keys();
        return dataKeys.stream().map(key -> source.rewrap(key, target)).toList();
    }

    /** Resolves the key for reading a stored object. As in S3, a wrong SSE-C key is a 403. */
    public static BodyEncryption ofStored(S3Call call, ObjectVersion version) {
        CustomerKey key = CustomerKey.of(call.headers());
        if (key != null
                && version.attributes().encryption() instanceof CustomerKeyEncryption mark
                && !client(call, key).matches(mark)) {
            throw S3Error.ACCESS_DENIED.failure(
                    "Requests specifying Server Side Encryption with Customer provided keys must"
                            + " provide the correct secret key.");
        }
        return ofStored(call, version, key);
    }

    /** Returns whether the data keys of a copy's source are wrapped by this key too. */
    public boolean isKeyOf(S3Call call, ObjectVersion source) {
        return switch (source.attributes().encryption()) {
            case null -> encryption == null;
            case KmsEncryption from ->
                    encryption instanceof KmsEncryption to
                            && to.name().equals(from.name())
                            && to.context().equals(from.context());
            case CustomerKeyEncryption mark -> {
                CustomerKey key = CustomerKey.of(call.headers());
                yield key != null && client(call, key).matches(mark);
            }
        };
    }

    /** Resolves the key for reading a copy source. */
    public static BodyEncryption ofSource(S3Call call, ObjectVersion version) {
        return ofStored(call, version, CustomerKey.ofSource(call.headers()));
    }

    private static BodyEncryption ofStored(
            S3Call call, ObjectVersion version, @Nullable CustomerKey key) {
        if (key != null && !(version.attributes().encryption() instanceof CustomerKeyEncryption)) {
            throw S3Error.INVALID_REQUEST.failure(
                    "The encryption parameters are not applicable to this object.");
        }
        return of(
                call,
                version.attributes().encryption(),
                key,
                "The object was stored using a form of Server Side Encryption. The correct"
                        + " parameters must be provided to retrieve the object.");
    }

    private static BodyEncryption of(
            S3Call call,
            @Nullable Encryption encryption,
            @Nullable CustomerKey key,
            String missingKeyMessage) {
        return switch (encryption) {
            case null -> ofClusterKey(call);
            case KmsEncryption named ->
                    new BodyEncryption(
                            call.backend(),
                            KeyChoice.named(named.name(), named.context()),
                            named,
                            responseHeadersFor(named));
            case CustomerKeyEncryption mark -> {
                if (key == null) {
                    throw S3Error.INVALID_REQUEST.failure(missingKeyMessage);
                }
                ClientKey client = client(call, key);
                if (!client.matches(mark)) {
                    throw keyMismatch();
                }
                yield new BodyEncryption(call.backend(), _ -> client, mark, key.responseHeaders());
            }
        };
    }

    private static BodyEncryption of(
            S3Call call, RequestedEncryption.SseKms managed, boolean bucketKey) {
        String name = managed.name() == null ? DEFAULT_KMS_KEY : managed.name();
        KmsEncryption named = new KmsEncryption(name, managed.context(), bucketKey);
        Map<String, String> responseHeaders = new TreeMap<>(responseHeadersFor(named));
        if (!named.context().isEmpty()) {
            responseHeaders.put(RequestedEncryption.CONTEXT, named.context());
        }
        return new BodyEncryption(
                call.backend(), KeyChoice.named(name, named.context()), named, responseHeaders);
    }

    private static BodyEncryption ofClusterKey(S3Call call) {
        return new BodyEncryption(
                call.backend(), KeyChoice.DEFAULT, null, responseHeadersFor(null));
    }

    /** Returns the encryption response headers for a request that carries no customer key. */
    public static Map<String, String> responseHeadersFor(@Nullable Encryption encryption) {
        return switch (encryption) {
            case null -> Map.of(RequestedEncryption.METHOD, "AES256");
            case CustomerKeyEncryption _ -> Map.of();
            case KmsEncryption named -> {
                Map<String, String> responseHeaders = new TreeMap<>();
                responseHeaders.put(RequestedEncryption.METHOD, "aws:kms");
                responseHeaders.put(RequestedEncryption.KEY_ID, named.name());
                if (named.bucketKey()) {
                    responseHeaders.put(RequestedEncryption.BUCKET_KEY, "true");
                }
                yield responseHeaders;
            }
        };
    }

    private static S3Exception keyMismatch() {
        return S3Error.INVALID_REQUEST.failure(
                "The provided encryption parameters did not match the ones used originally.");
    }

    private static ClientKey client(S3Call call, CustomerKey key) {
        if (!call.backend().customerKeysWithoutTls() && !call.authorizer().peer().isPrivate()) {
            throw S3Error.INVALID_REQUEST.failure(
                    "Requests specifying Server Side Encryption with Customer provided keys must be"
                            + " made over a secure connection.");
        }
        return new ClientKey(key.content());
    }
}
