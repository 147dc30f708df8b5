package io.cyxcloud.placement.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.object.core.Given;
import org.junit.jupiter.api.Test;

class ReplyCacheTest {
    private static final CommandId COMMAND = Given.command(1);

    private final ReplyCache<ObjectReply> outcomes =
            new ReplyCache<>(AvroCodec.strict(ObjectReply.class));

    private static ObjectReply reply(long offset) {
        return new ObjectRejected(Rejection.INVALID_ARGUMENT, "at " + offset);
    }

    @Test
    void keepsRecentRepliesWithoutConfusingOffsets() {
        assertThat(outcomes.find(0, COMMAND)).isNull();
        for (long offset = 0; offset <= ReplyCache.COUNT_MAX; offset++) {
            outcomes.put(offset, COMMAND, reply(offset));
        }

        assertThat(outcomes.find(1, COMMAND)).isEqualTo(reply(1));
        assertThat(outcomes.find(ReplyCache.COUNT_MAX, COMMAND))
                .isEqualTo(reply(ReplyCache.COUNT_MAX));
        assertThat(outcomes.find(0, COMMAND)).isNull();
        assertThat(outcomes.find(ReplyCache.COUNT_MAX + 1, COMMAND)).isNull();
        assertThat(outcomes.find(-1, COMMAND)).isNull();
    }
}
