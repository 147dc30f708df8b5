package io.cyxcloud.shardstore.client;

import io.cyxcloud.shardstore.protocol.Frame;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** A request without a payload: one request frame and one response frame. */
final class UnaryRequest<A, T> extends Request<T> {
    private final LongFunction<Frame.RequestStart> requestFrame;
    private final Class<A> responseType;
    private final Function<? super A, T> result;
    private @Nullable A response;

    /**
     * Creates the request.
     *
     * @param requestFrame builds the request frame for a request id
     * @param responseType the only valid response frame type
     * @param result maps the response to the future's value, which is the handler's result
     */
    UnaryRequest(
            LongFunction<Frame.RequestStart> requestFrame,
            Class<A> responseType,
            Function<? super A, T> result) {
        super(0);
        this.requestFrame = requestFrame;
        this.responseType = responseType;
        this.result = result;
    }

    /** Returns a request whose response only confirms it. */
    @SuppressWarnings("NullAway") // A future of Void completes with null.
    static <A> UnaryRequest<A, Void> withoutResult(
            LongFunction<Frame.RequestStart> requestFrame, Class<A> responseType) {
        return new UnaryRequest<>(requestFrame, responseType, _ -> null);
    }

    @Override
    Frame.RequestStart start() {
        return requestFrame.apply(id);
    }

    @Override
    boolean accept(Frame frame) {
        if (!responseType.isInstance(frame)) {
            throw unexpected(frame);
        }
        response = responseType.cast(frame);
        return true;
    }

    @Override
    @SuppressWarnings("unchecked") // The client's and the handler's methods have the same results.
    void completeWith(@Nullable Object handlerResult) {
        future.complete((T) handlerResult);
    }

    @Override
    void complete(@Nullable ShardException failure) {
        if (failure == null && response != null) {
            future.complete(result.apply(response));
        } else {
            future.completeExceptionally(
                    failure != null
                            ? failure
                            : new ShardException(ShardFailure.PROTOCOL, "no response"));
        }
    }
}
