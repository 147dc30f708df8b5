package io.cyxcloud.placement.identity.core;

import io.cyxcloud.events.identity.AccessKeyRow;
import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityCommand.CreateAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.CreateUser;
import io.cyxcloud.events.identity.IdentityCommand.DeleteAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.DeleteUser;
import io.cyxcloud.events.identity.IdentityCommand.EditAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.RewrapSecret;
import io.cyxcloud.events.identity.IdentityCommand.SetAccessKeyStatus;
import io.cyxcloud.events.identity.IdentityCommand.SetUserQuota;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyCreated;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyDeleted;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyStatusChanged;
import io.cyxcloud.events.identity.IdentityEvent.SecretRewrapped;
import io.cyxcloud.events.identity.IdentityEvent.UserCreated;
import io.cyxcloud.events.identity.IdentityEvent.UserDeleted;
import io.cyxcloud.events.identity.IdentityEvent.UserQuotaSet;
import io.cyxcloud.events.identity.IdentityLimits;
import io.cyxcloud.events.identity.IdentityRejection;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.identity.IdentityReply.IdentityDone;
import io.cyxcloud.events.identity.IdentityReply.IdentityRejected;
import io.cyxcloud.events.identity.KeyLimits;
import io.cyxcloud.events.identity.KeyNotes;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides commands about users and their access keys. All identity commands are decided in order on
 * one partition, so a row lookup is enough to check that a name or an access key is unique. No
 * transaction is needed.
 */
public final class IdentityDecider {
    /** The user names that IAM accepts. */
    private static final Pattern NAME =
            Pattern.compile("[A-Za-z0-9+=,.@_-]{1,%d}".formatted(IdentityLimits.NAME_CHARS_MAX));

    private static final Pattern OWNER_ID = Pattern.compile("[0-9a-f]{64}");

    private IdentityDecider() {}

    public static Decision<IdentityEvent, IdentityReply> decide(
            IdentityState state, IdentityCommand.ForUser command) {
        if (state.previousReply() != null) {
            return Decision.reply(state.previousReply());
        }
        return switch (command) {
            case CreateUser create -> createUser(state, create);
            case DeleteUser delete -> deleteUser(state, delete);
            case SetUserQuota set -> setQuota(state.user(), set);
            case CreateAccessKey create -> createKey(state, create);
            case EditAccessKey edit -> editKey(state, edit);
            case SetAccessKeyStatus set -> setStatus(state.user(), set);
            case RewrapSecret rewrap -> rewrap(state.user(), rewrap);
            case DeleteAccessKey delete -> deleteKey(state.user(), delete);
        };
    }

    private static Decision<IdentityEvent, IdentityReply> createUser(
            IdentityState state, CreateUser create) {
        if (!NAME.matcher(create.name()).matches()) {
            return rejected(
                    IdentityRejection.INVALID_INPUT,
                    "a user name must have 1 to %d letters, digits or any of +=,.@_-"
                            .formatted(IdentityLimits.NAME_CHARS_MAX));
        }
        if (create.displayName().isBlank()
                || create.displayName().length() > IdentityLimits.DISPLAY_NAME_CHARS_MAX) {
            return rejected(
                    IdentityRejection.INVALID_INPUT,
                    "a display name must have 1 to %d characters"
                            .formatted(IdentityLimits.DISPLAY_NAME_CHARS_MAX));
        }
        if (!OWNER_ID.matcher(create.ownerId()).matches()) {
            return rejected(IdentityRejection.INVALID_INPUT, "an owner id must have 64 hex digits");
        }
        if (state.user() != null) {
            return rejected(
                    IdentityRejection.ENTITY_ALREADY_EXISTS,
                    "user " + create.name() + " already exists");
        }
        if (state.count() >= IdentityLimits.USERS_MAX) {
            return rejected(
                    IdentityRejection.LIMIT_EXCEEDED,
                    "there are already " + state.count() + " users");
        }
        return accepted(
                null,
                new UserCreated(
                        create.commandId(),
                        create.name(),
                        create.displayName(),
                        create.ownerId(),
                        create.tenant(),
                        create.atMs()));
    }

    private static Decision<IdentityEvent, IdentityReply> deleteUser(
            IdentityState state, DeleteUser delete) {
        UserRow user = state.user();
        if (user == null) {
            return noSuchUser(delete.name());
        }
        if (!user.keys().isEmpty()) {
            return rejected(
                    IdentityRejection.DELETE_CONFLICT,
                    "user %s has %d access keys".formatted(user.name(), user.keys().size()));
        }
        if (state.hasPolicies()) {
            return rejected(
                    IdentityRejection.DELETE_CONFLICT,
                    "user %s has policies or is in groups".formatted(user.name()));
        }
        return accepted(
                user,
                new UserDeleted(delete.commandId(), user.name(), user.ownerId(), delete.atMs()));
    }

    private static Decision<IdentityEvent, IdentityReply> setQuota(
            @Nullable UserRow user, SetUserQuota set) {
        if (user == null) {
            return noSuchUser(set.name());
        }
        if (!user.tenant() && !set.quota().equals(Quota.NONE)) {
            return rejected(
                    IdentityRejection.INVALID_INPUT,
                    "user %s is not a tenant and owns no buckets; set a quota on each bucket instead"
                            .formatted(user.name()));
        }
        return user.quota().equals(set.quota())
                ? Decision.reply(new IdentityDone(user))
                : accepted(
                        user,
                        new UserQuotaSet(
                                set.commandId(),
                                user.name(),
                                user.ownerId(),
                                set.quota(),
                                set.atMs()));
    }

    private static Decision<IdentityEvent, IdentityReply> createKey(
            IdentityState state, CreateAccessKey create) {
        UserRow user = state.user();
        Optional<String> problem = IdentityLimits.accessKeyProblem(create.accessKey());
        if (problem.isPresent()) {
            return rejected(IdentityRejection.INVALID_INPUT, problem.get());
        }
        if (create.secret().ciphertext().size() > IdentityLimits.SECRET_BYTES_MAX) {
            return rejected(
                    IdentityRejection.INVALID_INPUT,
                    "an encrypted secret must not exceed %d bytes"
                            .formatted(IdentityLimits.SECRET_BYTES_MAX));
        }
        if (create.limits().sizeChars() > IdentityLimits.KEY_POLICY_CHARS_MAX) {
            return rejected(
                    IdentityRejection.INVALID_INPUT,
                    "the policy of an access key must not exceed %d characters"
                            .formatted(IdentityLimits.KEY_POLICY_CHARS_MAX));
        }
        if (user == null) {
            return noSuchUser(create.user());
        }
        if (state.accessKeyTaken()) {
            return rejected(
                    IdentityRejection.ENTITY_ALREADY_EXISTS,
                    "access key " + create.accessKey() + " already exists");
        }
        if (user.keys().size() >= IdentityLimits.KEYS_PER_USER_MAX) {
            return rejected(
                    IdentityRejection.LIMIT_EXCEEDED,
                    "user %s already has %d access keys"
                            .formatted(user.name(), user.keys().size()));
        }
        if (state.count() >= IdentityLimits.KEYS_MAX) {
            return rejected(
                    IdentityRejection.LIMIT_EXCEEDED,
                    "there are already " + state.count() + " access keys");
        }
        if (state.keyPolicyChars() + create.limits().sizeChars()
                > IdentityLimits.KEY_POLICIES_CHARS_MAX) {
            return rejected(
                    IdentityRejection.LIMIT_EXCEEDED,
                    "the access keys have policies of " + state.keyPolicyChars() + " characters");
        }
        return accepted(
                user,
                new AccessKeyCreated(
                        create.commandId(),
                        user.name(),
                        user.ownerId(),
                        create.accessKey(),
                        create.secret(),
                        create.status(),
                        create.limits(),
                        create.atMs()));
    }

    /** Deletes the key and creates it again, or does neither. */
    private static Decision<IdentityEvent, IdentityReply> editKey(
            IdentityState state, EditAccessKey edit) {
        UserRow user = state.user();
        AccessKeyCreated key = state.key();
        if (user == null || key == null) {
            return noSuchKey(edit.accessKey());
        }
        KeyNotes old = key.limits().notes();
        KeyNotes notes = Objects.requireNonNullElse(edit.notes(), old.withSource(""));
        var limits =
                new KeyLimits(
                        Objects.requireNonNullElse(edit.policy(), key.limits().policy()),
                        Objects.requireNonNullElse(edit.expiresMs(), key.limits().expiresMs()),
                        edit.policy() == null ? notes.withSource(old.source()) : notes);
        if (edit.secret() == null && limits.equals(key.limits())) {
            return Decision.reply(new IdentityDone(user));
        }
        var deleted =
                new AccessKeyDeleted(edit.commandId(), user.name(), key.accessKey(), edit.atMs());
        UserRow without = IdentityFold.apply(user, deleted).orElseThrow();
        long otherChars = state.keyPolicyChars() - key.limits().sizeChars();
        var created =
                createKey(
                        new IdentityState(null, without, false, 0, false, otherChars),
                        new CreateAccessKey(
                                edit.commandId(),
                                user.name(),
                                key.accessKey(),
                                Objects.requireNonNullElse(edit.secret(), key.secret()),
                                key.status(),
                                limits,
                                key.atMs()));
        return created.events().isEmpty()
                ? created
                : new Decision<>(List.of(deleted, created.events().getFirst()), created.reply());
    }

    private static Decision<IdentityEvent, IdentityReply> setStatus(
            @Nullable UserRow user, SetAccessKeyStatus set) {
        if (user == null) {
            return noSuchKey(set.accessKey());
        }
        AccessKeyStatus current =
                user.keys().stream()
                        .filter(key -> key.accessKey().equals(set.accessKey()))
                        .map(AccessKeyRow::status)
                        .findFirst()
                        .orElseThrow(() ->
                                new IllegalStateException(
                                        user.name() + " has no access key " + set.accessKey()));
        return current == set.status()
                ? Decision.reply(new IdentityDone(user))
                : accepted(
                        user,
                        new AccessKeyStatusChanged(
                                set.commandId(),
                                user.name(),
                                set.accessKey(),
                                set.status(),
                                set.atMs()));
    }

    private static Decision<IdentityEvent, IdentityReply> rewrap(
            @Nullable UserRow user, RewrapSecret rewrap) {
        return user == null
                ? noSuchKey(rewrap.accessKey())
                : accepted(
                        user,
                        new SecretRewrapped(
                                rewrap.commandId(), user.name(), rewrap.accessKey(), rewrap.key()));
    }

    private static Decision<IdentityEvent, IdentityReply> deleteKey(
            @Nullable UserRow user, DeleteAccessKey delete) {
        return user == null
                ? noSuchKey(delete.accessKey())
                : accepted(
                        user,
                        new AccessKeyDeleted(
                                delete.commandId(),
                                user.name(),
                                delete.accessKey(),
                                delete.atMs()));
    }

    private static Decision<IdentityEvent, IdentityReply> accepted(
            @Nullable UserRow before, IdentityEvent.ForUser event) {
        UserRow after = IdentityFold.apply(before, event).orElse(before);
        if (after == null) {
            throw new IllegalStateException("no user row for event " + event);
        }
        return Decision.of(new IdentityDone(after), event);
    }

    private static Decision<IdentityEvent, IdentityReply> noSuchUser(String name) {
        return rejected(IdentityRejection.NO_SUCH_ENTITY, "user " + name + " does not exist");
    }

    private static Decision<IdentityEvent, IdentityReply> noSuchKey(String accessKey) {
        return rejected(
                IdentityRejection.NO_SUCH_ENTITY, "access key " + accessKey + " does not exist");
    }

    private static Decision<IdentityEvent, IdentityReply> rejected(
            IdentityRejection reason, String detail) {
        return Decision.reply(new IdentityRejected(reason, detail));
    }
}
