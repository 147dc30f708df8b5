package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.object.Encryption.CustomerKeyEncryption;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand.RewrapKeys;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.KeysRewrapped;
import io.cyxcloud.events.query.ObjectReply;
import io.cyxcloud.events.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.events.query.ObjectReply.ObjectRejected;
import io.cyxcloud.events.query.Rejection;
import io.cyxcloud.events.state.ObjectRow;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides the rewrapping of data keys. Object Lock does not prevent it, because the content stays
 * the same.
 */
final class RewrapDecider {
    private RewrapDecider() {}

    static Decision<ObjectEvent, ObjectReply> decide(ObjectState state, RewrapKeys command) {
        if (!(state.find(command.version()) instanceof ObjectRow row)) {
            return rejected(Rejection.NO_SUCH_VERSION, command.version().text());
        }
        if (row.version().encryption() instanceof CustomerKeyEncryption) {
            return rejected(Rejection.INVALID_ARGUMENT, "a customer's key wraps the data keys");
        }
        ObjectBody body = row.version().body();
        Set<Bytes> prefixes =
                body.dataKeys().stream().map(WrappedKey::noncePrefix).collect(Collectors.toSet());
        if (!command.keys().stream().map(WrappedKey::noncePrefix).allMatch(prefixes::contains)) {
            return rejected(Rejection.PRECONDITION_FAILED, "the version has other data keys");
        }
        return body.withRewrapped(command.keys()).equals(body)
                ? Decision.reply(new ObjectAccepted())
                : Decision.of(
                        new ObjectAccepted(),
                        new KeysRewrapped(
                                command.bucket(),
                                command.key(),
                                row.id(),
                                row.sequence(),
                                command.keys()));
    }

    private static Decision<ObjectEvent, ObjectReply> rejected(Rejection reason, String detail) {
        return Decision.reply(new ObjectRejected(reason, detail));
    }
}
