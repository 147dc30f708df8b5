package io.cyxcloud.placement.object.core;

import static io.cyxcloud.placement.object.core.ObjectDecider.rejected;

import io.cyxcloud.events.object.Encryption.CustomerKeyEncryption;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand.RewrapKeys;
import io.cyxcloud.events.object.ObjectCommand.UpdateEncryption;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.EncryptionUpdated;
import io.cyxcloud.events.object.ObjectEvent.KeysRewrapped;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides the rewrapping of data keys. Object Lock permits a newer version of the same key, but no
 * other key, which could then be disabled.
 */
final class RewrapDecider {
    private RewrapDecider() {}

    static Decision<ObjectEvent, ObjectReply> decide(ObjectState state, RewrapKeys command) {
        if (!(state.find(command.version()) instanceof ObjectRow row)) {
            return rejected(Rejection.NO_SUCH_VERSION, command.version().text());
        }
        if (row.version().attributes().encryption() instanceof CustomerKeyEncryption) {
            return rejected(Rejection.INVALID_ARGUMENT, "a customer's key wraps the data keys");
        }
        ObjectBody body = row.version().body();
        if (!Objects.equals(row.version().attributes().encryption(), command.encryption())
                || !prefixes(body.dataKeys()).containsAll(prefixes(command.keys()))) {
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
                                command.keys(),
                                command.origin()));
    }

    static Decision<ObjectEvent, ObjectReply> update(
            ObjectState state, ObjectRow row, UpdateEncryption command, long logMs) {
        if (row.version().attributes().encryption() instanceof CustomerKeyEncryption) {
            return rejected(Rejection.INVALID_ARGUMENT, "a customer's key wraps the data keys");
        }
        Optional<ObjectRejected> locked =
                WritePreconditions.checkObjectLock(row, Math.min(command.atMs(), logMs), false);
        if (locked.isPresent()) {
            return Decision.reply(locked.get());
        }
        // A data key that stayed under the old key could never be unwrapped again.
        List<WrappedKey> needed = new ArrayList<>(row.version().body().dataKeys());
        state.annotations()
                .rows()
                .forEach(one -> needed.addAll(one.annotation().body().dataKeys()));
        if (!prefixes(command.keys()).containsAll(prefixes(needed))) {
            return rejected(Rejection.PRECONDITION_FAILED, "the version has other data keys");
        }
        return Decision.of(
                new ObjectAccepted(state.nameOf(row), false),
                new EncryptionUpdated(
                        command.bucket(),
                        command.key(),
                        row.id(),
                        row.sequence(),
                        command.encryption(),
                        command.keys(),
                        command.origin()));
    }

    private static Set<Bytes> prefixes(List<WrappedKey> keys) {
        return keys.stream().map(WrappedKey::noncePrefix).collect(Collectors.toSet());
    }
}
