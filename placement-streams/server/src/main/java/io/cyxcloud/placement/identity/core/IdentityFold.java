package io.cyxcloud.placement.identity.core;

import io.cyxcloud.events.identity.AccessKeyRow;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyCreated;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyDeleted;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyStatusChanged;
import io.cyxcloud.events.identity.IdentityEvent.SecretRewrapped;
import io.cyxcloud.events.identity.IdentityEvent.UserCreated;
import io.cyxcloud.events.identity.IdentityEvent.UserDeleted;
import io.cyxcloud.events.identity.IdentityEvent.UserQuotaSet;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.events.value.Quota;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Folds user and access key events into the user's row. The row never contains secrets. */
public final class IdentityFold {
    private IdentityFold() {}

    /** Returns the name of the user whose row the event changes. */
    public static String user(IdentityEvent.ForUser event) {
        return switch (event) {
            case UserCreated created -> created.name();
            case UserDeleted deleted -> deleted.name();
            case UserQuotaSet set -> set.name();
            case AccessKeyCreated created -> created.user();
            case AccessKeyStatusChanged changed -> changed.user();
            case SecretRewrapped rewrapped -> rewrapped.user();
            case AccessKeyDeleted deleted -> deleted.user();
        };
    }

    /** Returns the row after the event, or empty if the user was deleted. */
    public static Optional<UserRow> apply(@Nullable UserRow row, IdentityEvent.ForUser event) {
        return switch (event) {
            case UserCreated created ->
                    Optional.of(
                            new UserRow(
                                    created.name(),
                                    created.displayName(),
                                    created.ownerId(),
                                    created.tenant(),
                                    created.atMs(),
                                    List.of()));
            case UserDeleted _ -> Optional.empty();
            case UserQuotaSet set -> {
                UserRow user = requireUser(row, event);
                yield Optional.of(with(user, user.keys(), set.quota()));
            }
            case AccessKeyCreated created -> {
                UserRow user = requireUser(row, event);
                List<AccessKeyRow> keys = new ArrayList<>(user.keys());
                keys.add(
                        new AccessKeyRow(
                                created.accessKey(),
                                created.status(),
                                created.atMs(),
                                created.limits().expiresMs(),
                                !created.limits().policy().isEmpty()));
                yield Optional.of(with(user, keys));
            }
            case AccessKeyStatusChanged changed -> {
                UserRow user = requireUser(row, event);
                yield Optional.of(
                        with(
                                user,
                                user.keys().stream().map(key -> changed(key, changed)).toList()));
            }
            case SecretRewrapped _ -> Optional.of(requireUser(row, event));
            case AccessKeyDeleted deleted -> {
                UserRow user = requireUser(row, event);
                yield Optional.of(
                        with(
                                user,
                                user.keys().stream()
                                        .filter(key -> !key.accessKey().equals(deleted.accessKey()))
                                        .toList()));
            }
        };
    }

    private static AccessKeyRow changed(AccessKeyRow key, AccessKeyStatusChanged event) {
        return key.accessKey().equals(event.accessKey()) ? key.withStatus(event.status()) : key;
    }

    private static UserRow requireUser(@Nullable UserRow row, IdentityEvent.ForUser event) {
        if (row == null) {
            throw new IllegalStateException("event for an unknown user: " + event);
        }
        return row;
    }

    private static UserRow with(UserRow user, List<AccessKeyRow> keys) {
        return with(user, keys, user.quota());
    }

    private static UserRow with(UserRow user, List<AccessKeyRow> keys, Quota quota) {
        return new UserRow(
                user.name(),
                user.displayName(),
                user.ownerId(),
                user.tenant(),
                user.createdMs(),
                keys,
                quota);
    }
}
