package io.cyxcloud.tools.transfer;

import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.reactivestreams.Subscriber;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.utils.async.SimplePublisher;

/**
 * A request body that streams a byte range of an object from another endpoint. Each subscription
 * sends a new GET, so the SDK can retry an upload although nothing is buffered.
 */
final class ObjectRange implements AsyncRequestBody {
    private final S3Endpoint source;
    private final GetObjectRequest request;
    private final long length;

    /** The read fails if the object no longer has the ETag. The length must be positive. */
    ObjectRange(S3Endpoint source, Remote object, String etag, long offset, long length) {
        this.source = source;
        this.length = length;
        this.request =
                GetObjectRequest.builder()
                        .bucket(object.bucket())
                        .key(object.key())
                        .ifMatch(etag)
                        .range("bytes=" + offset + "-" + (offset + length - 1))
                        .build();
    }

    @Override
    public Optional<Long> contentLength() {
        return Optional.of(length);
    }

    @Override
    public void subscribe(Subscriber<? super ByteBuffer> subscriber) {
        var _ =
                source.client()
                        .getObject(
                                request, AsyncResponseTransformer.<GetObjectResponse>toPublisher())
                        .whenComplete((content, failure) -> {
                            if (failure == null) {
                                content.subscribe(subscriber);
                            } else {
                                SimplePublisher<ByteBuffer> failed = new SimplePublisher<>();
                                failed.subscribe(subscriber);
                                Throwable cause =
                                        failure instanceof CompletionException
                                                        && failure.getCause() != null
                                                ? failure.getCause()
                                                : failure;
                                var _ =
                                        failed.error(
                                                new OperatorException(
                                                        "cannot read the source: "
                                                                + S3Endpoint.text(cause),
                                                        cause));
                            }
                        });
    }
}
