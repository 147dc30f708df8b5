package io.cyxcloud.s3.handlers;

import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.Encryption.ByClientKey;
import io.cyxcloud.events.object.Encryption.ByNamedKey;
import io.cyxcloud.events.object.ObjectTemplate;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.ingest.seal.ClientKey;
import io.cyxcloud.ingest.seal.KeyChoice;
import io.cyxcloud.s3.core.AskedEncryption;
import io.cyxcloud.s3.core.CustomerKey;
import io.cyxcloud.s3.core.ObjectHeaders;
import io.cyxcloud.s3.core.S3Error;
import io.cyxcloud.s3.core.S3Exception;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The encryption key for one object body, resolved from the request and the object's metadata.
 * @param encryption the encryption metadata stored with the object; null for the cluster key
 * @param answer the response headers that report the encryption
 */
record BodyKey(
        Backend usual,
        KeyChoice choice,
        @Nullable Encryption encryption,
        Map<String, String> answer) {
    /**
 * S3's name for the default key, used when a client requests SSE-KMS without a key id.
 */
    private static final String USUAL_NAME = "aws/s3";

    /**
 * Returns the backend that reads and writes the body with this key.
 * @throws io.cyxcloud.ingest.IngestException if the named key does not exist or is disabled
 */
    Backend backend() {
        return usual.with(choice);
    }

    /**
 * Returns the backend for writing an object, which labels the stream with the object's metadata.
 */
    Backend writing(S3Call call, ObjectHeaders meta, Map<String, String> tags) {
        return backend()
                .writing(
                        new StreamOrigin(
                                call.bucketName(),
                                call.key(),
                                null,
                                0,
                                meta.system(),
                                meta.user(),
                                tags,
                                encryption));
    }

    /**
 * Returns the backend for writing a part.
 */
    Backend writing(S3Call call, UploadId upload, int number, ObjectTemplate template) {
        return backend()
                .writing(
                        StreamOrigin.ofPart(
                                call.bucketName(), call.key(), upload, number, template));
    }

    /**
 * Resolves the key of a new object or upload from the request headers, falling back to the bucket default.
 */
    static BodyKey ofNew(S3Call call) {
        return switch (AskedEncryption.of(call.headers())) {
            case AskedEncryption.Unsaid(boolean bucketKey) ->
                    call.defaultEncryption() instanceof AskedEncryption.ByManagedKey managed
                            ? of(call, managed, managed.bucketKey() || bucketKey)
                            : own(call);
            case AskedEncryption.ByOwnKey _ -> own(call);
            case AskedEncryption.ByManagedKey managed -> of(call, managed, managed.bucketKey());
            case AskedEncryption.ByCustomerKey(CustomerKey key) -> {
                ClientKey client = client(call, key);
                yield new BodyKey(call.backend(), _ -> client, client.mark(), key.answer());
            }
        };
    }

    /**
 * Resolves the key of a part from its upload. An SSE-C key must be sent again with every part.
 */
    static BodyKey ofPart(S3Call call, ObjectTemplate upload) {
        CustomerKey key = CustomerKey.of(call.headers());
        if (key != null && !(upload.encryption() instanceof ByClientKey)) {
            throw S3Error.INVALID_REQUEST.failure(
                    "The multipart upload initiate did not request encryption. Please resend the"
                            + " request without sending encryption parameters.");
        }
        return of(
                call,
                upload.encryption(),
                key,
                "The multipart upload initiate requested encryption. Subsequent part requests must"
                        + " include the appropriate encryption parameters.");
    }

    /**
 * Resolves the key for reading a stored object.
 */
    static BodyKey ofFound(S3Call call, ObjectVersion version) {
        return ofFound(call, version, CustomerKey.of(call.headers()));
    }

    /**
 * Resolves the key for reading a copy source.
 */
    static BodyKey ofSource(S3Call call, ObjectVersion version) {
        return ofFound(call, version, CustomerKey.ofSource(call.headers()));
    }

    private static BodyKey ofFound(S3Call call, ObjectVersion version, @Nullable CustomerKey key) {
        if (key != null && !(version.encryption() instanceof ByClientKey)) {
            throw S3Error.INVALID_REQUEST.failure(
                    "The encryption parameters are not applicable to this object.");
        }
        return of(
                call,
                version.encryption(),
                key,
                "The object was stored using a form of Server Side Encryption. The correct"
                        + " parameters must be provided to retrieve the object.");
    }

    private static BodyKey of(
            S3Call call,
            @Nullable Encryption encryption,
            @Nullable CustomerKey key,
            String keyMissing) {
        return switch (encryption) {
            case null -> own(call);
            case ByNamedKey named ->
                    new BodyKey(
                            call.backend(),
                            KeyChoice.named(named.name(), named.context()),
                            named,
                            answer(named));
            case ByClientKey mark -> {
                if (key == null) {
                    throw S3Error.INVALID_REQUEST.failure(keyMissing);
                }
                ClientKey client = client(call, key);
                if (!client.made(mark)) {
                    throw otherKey();
                }
                yield new BodyKey(call.backend(), _ -> client, mark, key.answer());
            }
        };
    }

    private static BodyKey of(
            S3Call call, AskedEncryption.ByManagedKey managed, boolean bucketKey) {
        String name = managed.name() == null ? USUAL_NAME : managed.name();
        ByNamedKey named = new ByNamedKey(name, managed.context(), bucketKey);
        Map<String, String> answer = new TreeMap<>(answer(named));
        if (!named.context().isEmpty()) {
            answer.put(AskedEncryption.CONTEXT, named.context());
        }
        return new BodyKey(call.backend(), KeyChoice.named(name, named.context()), named, answer);
    }

    private static BodyKey own(S3Call call) {
        return new BodyKey(call.backend(), KeyChoice.USUAL, null, answer(null));
    }

    /**
 * Returns the encryption response headers for a request that carries no customer key.
 */
    static Map<String, String> answer(@Nullable Encryption encryption) {
        return switch (encryption) {
            case null -> Map.of(AskedEncryption.METHOD, "AES256");
            case ByClientKey _ -> Map.of();
            case ByNamedKey named -> {
                Map<String, String> answer = new TreeMap<>();
                answer.put(AskedEncryption.METHOD, "aws:kms");
                answer.put(AskedEncryption.KEY_ID, named.name());
                if (named.bucketKey()) {
                    answer.put(AskedEncryption.BUCKET_KEY, "true");
                }
                yield answer;
            }
        };
    }

    /**
 * S3 rejects a read with 403 and a part with 400. Ceph's test suite expects 400 for both.
 */
    private static S3Exception otherKey() {
        return S3Error.INVALID_REQUEST.failure(
                "The provided encryption parameters did not match the ones used originally.");
    }

    private static ClientKey client(S3Call call, CustomerKey key) {
        if (!call.backend().customerKeysInClear() && !call.access().peer().isPrivate()) {
            throw S3Error.INVALID_REQUEST.failure(
                    "Requests specifying Server Side Encryption with Customer provided keys must be"
                            + " made over a secure connection.");
        }
        return new ClientKey(key.content());
    }
}
