package io.cyxcloud.shardstore.client;

import io.cyxcloud.shardstore.protocol.Frame;
import io.cyxcloud.shardstore.protocol.FrameLane;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A request without a payload: one request frame and one response frame.
 */
final class AskRequest<A, T> extends Request<T> {
    private final int versionMin;
    private final LongFunction<Frame.Opening> question;
    private final Class<A> answerType;
    private final Function<? super A, T> result;
    private @Nullable A answer;

    /**
 * Creates the request.
 * @param question builds the request frame for a request id
 * @param answerType the only valid response frame type
 * @param result maps the response to the future's value
 */
    AskRequest(
            int versionMin,
            LongFunction<Frame.Opening> question,
            Class<A> answerType,
            Function<? super A, T> result) {
        super(0);
        this.versionMin = versionMin;
        this.question = question;
        this.answerType = answerType;
        this.result = result;
    }

    @Override
    int versionMin() {
        return versionMin;
    }

    @Override
    void begin(FrameLane on) {
        on.say(question.apply(id));
    }

    @Override
    boolean accept(Frame frame) {
        if (!answerType.isInstance(frame)) {
            throw unexpected(frame);
        }
        answer = answerType.cast(frame);
        return true;
    }

    @Override
    void conclude(@Nullable ShardException failure) {
        if (failure == null && answer != null) {
            future.complete(result.apply(answer));
        } else {
            future.completeExceptionally(
                    failure != null
                            ? failure
                            : new ShardException(ShardFailure.PROTOCOL, "no response"));
        }
    }
}
