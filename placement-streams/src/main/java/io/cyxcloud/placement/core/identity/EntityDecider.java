package io.cyxcloud.placement.core.identity;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityCommand.CreateEntity;
import io.cyxcloud.events.identity.IdentityCommand.DeleteEntity;
import io.cyxcloud.events.identity.IdentityCommand.ReplaceDocument;
import io.cyxcloud.events.identity.IdentityCommand.SetAttachment;
import io.cyxcloud.events.identity.IdentityCommand.SetInlinePolicy;
import io.cyxcloud.events.identity.IdentityCommand.SetMembership;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.IdentityEvent.EntityChanged;
import io.cyxcloud.events.identity.IdentityEvent.EntityDeleted;
import io.cyxcloud.events.identity.IdentityLimits;
import io.cyxcloud.events.identity.InlinePolicy;
import io.cyxcloud.events.query.IdentityRejection;
import io.cyxcloud.events.query.IdentityReply;
import io.cyxcloud.events.query.IdentityReply.EntityDone;
import io.cyxcloud.events.query.IdentityReply.IdentityRejected;
import io.cyxcloud.events.state.EntityRow;
import io.cyxcloud.placement.core.Decision;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Decides commands about policies, groups and roles. All identity commands share one total order. Policy documents are opaque text here; the sender of a command parses and validates them.
 */
public final class EntityDecider {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9+=,.@_-]+");
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9]{16,128}");

    private EntityDecider() {}

    public static Decision<IdentityEvent, IdentityReply> decide(
            EntityState state, IdentityCommand.OfEntity command) {
        if (state.decided() != null) {
            return Decision.reply(state.decided());
        }
        if (state.row() == null && !(command instanceof CreateEntity)) {
            return missing(named(command.entity()) + " does not exist");
        }
        return switch (command) {
            case CreateEntity create -> create(state, create);
            case DeleteEntity delete -> delete(state.present(), state.isUsed(), delete);
            case ReplaceDocument replace -> replace(state.present(), replace);
            case SetInlinePolicy set -> setInline(state.present(), set);
            case SetAttachment set -> setAttachment(state.present(), state.otherIsThere(), set);
            case SetMembership set -> setMembership(state.present(), state.otherIsThere(), set);
        };
    }

    private static Decision<IdentityEvent, IdentityReply> create(
            EntityState state, CreateEntity create) {
        Entity entity = create.entity();
        EntityKind kind = entity.kind();
        Optional<String> wrong =
                kind == EntityKind.USER
                        ? Optional.of("users must be created with CreateUser")
                        : wrongName(entity.name(), kind.nameCharsMax())
                                .or(() -> wrongDocument(kind, create.document()));
        if (wrong.isPresent()) {
            return invalid(wrong.get());
        }
        if (!ID.matcher(create.id()).matches()) {
            return invalid("an id must have 16 to 128 letters or digits");
        }
        if (create.description().length() > IdentityLimits.DESCRIPTION_CHARS_MAX) {
            return invalid(
                    "a description must not exceed %d characters".formatted(IdentityLimits.DESCRIPTION_CHARS_MAX));
        }
        if (state.row() != null) {
            return rejected(
                    IdentityRejection.ENTITY_ALREADY_EXISTS, "%s already exists".formatted(named(entity)));
        }
        if (state.count() >= kind.countMax()) {
            return tooMany("there are already %d entities of kind %s".formatted(state.count(), text(kind)));
        }
        return changed(
                create,
                EntityRow.of(
                        entity,
                        create.id(),
                        create.description(),
                        create.document(),
                        create.atMs()));
    }

    private static Decision<IdentityEvent, IdentityReply> delete(
            EntityRow row, boolean isUsed, DeleteEntity delete) {
        if (row.entity().kind() == EntityKind.USER) {
            return invalid("users must be deleted with DeleteUser");
        }
        if (isUsed || !row.isBare()) {
            return rejected(
                    IdentityRejection.DELETE_CONFLICT,
                    named(row.entity())
                            + switch (row.entity().kind()) {
                                case POLICY -> " is attached";
                                case USER, GROUP, ROLE -> isUsed ? " has members" : " has policies";
                            });
        }
        return Decision.of(
                new EntityDone(row.entity()),
                new EntityDeleted(delete.commandId(), row.entity(), delete.atMs()));
    }

    private static Decision<IdentityEvent, IdentityReply> replace(
            EntityRow row, ReplaceDocument replace) {
        return wrongDocument(row.entity().kind(), replace.document())
                .map(EntityDecider::invalid)
                .orElseGet(() ->
                        changed(replace, row.withDocument(replace.document(), replace.atMs())));
    }

    private static Decision<IdentityEvent, IdentityReply> setInline(
            EntityRow row, SetInlinePolicy set) {
        EntityKind kind = row.entity().kind();
        Optional<String> wrong =
                kind.hasPolicies()
                        ? wrongName(set.policy(), IdentityLimits.POLICY_NAME_CHARS_MAX)
                        : Optional.of("a managed policy cannot have inline policies");
        if (wrong.isPresent()) {
            return invalid(wrong.get());
        }
        List<InlinePolicy> policies = new ArrayList<>(row.inline());
        boolean was = policies.removeIf(policy -> policy.name().equals(set.policy()));
        String document = set.document();
        if (document == null) {
            return was
                    ? changed(set, row.withInline(policies))
                    : missing("%s has no policy %s".formatted(named(row.entity()), set.policy()));
        }
        if (document.isBlank()) {
            return invalid("a policy document must not be blank");
        }
        policies.add(new InlinePolicy(set.policy(), document));
        policies.sort(Comparator.comparing(InlinePolicy::name));
        int chars = policies.stream().mapToInt(policy -> policy.document().length()).sum();
        return chars > kind.inlineCharsMax()
                ? tooMany(
                        "the inline policies of %s total %d characters, %d over the limit for a %s".formatted(named(row.entity()), chars, chars - kind.inlineCharsMax(), text(kind)))
                : changed(set, row.withInline(policies));
    }

    private static Decision<IdentityEvent, IdentityReply> setAttachment(
            EntityRow row, boolean policyIsThere, SetAttachment set) {
        if (!row.entity().kind().hasPolicies()) {
            return invalid("a policy cannot be attached to a managed policy");
        }
        if (!policyIsThere) {
            return missing(named(Entity.policy(set.policy())) + " does not exist");
        }
        List<String> attached = changed(row.attached(), set.policy(), set.attached());
        if (!set.attached() && attached.equals(row.attached())) {
            return missing(
                    "policy %s is not attached to %s".formatted(set.policy(), named(row.entity())));
        }
        return attached.size() > IdentityLimits.ATTACHED_MAX
                ? tooMany(
                        "%s already has %d managed policies".formatted(named(row.entity()), row.attached().size()))
                : changed(set, row.withAttached(attached));
    }

    private static Decision<IdentityEvent, IdentityReply> setMembership(
            EntityRow row, boolean groupIsThere, SetMembership set) {
        if (!groupIsThere) {
            return missing(named(Entity.group(set.group())) + " does not exist");
        }
        List<String> groups = changed(row.groups(), set.group(), set.member());
        if (!set.member() && groups.equals(row.groups())) {
            return missing("user %s is not in group %s".formatted(set.user(), set.group()));
        }
        return groups.size() > IdentityLimits.GROUPS_PER_USER_MAX
                ? tooMany("user %s is already in %d groups".formatted(set.user(), row.groups().size()))
                : changed(set, row.withGroups(groups));
    }

    /**
 * Returns a sorted copy of {@code names} with {@code name} added or removed.
 */
    private static List<String> changed(List<String> names, String name, boolean there) {
        List<String> changed = new ArrayList<>(names);
        changed.remove(name);
        if (there) {
            changed.add(name);
        }
        changed.sort(Comparator.naturalOrder());
        return changed;
    }

    private static Optional<String> wrongName(String name, int charsMax) {
        return name.length() <= charsMax && NAME.matcher(name).matches()
                ? Optional.empty()
                : Optional.of(
                        "a name must have 1 to %d letters, digits or any of +=,.@_-".formatted(charsMax));
    }

    private static Optional<String> wrongDocument(EntityKind kind, String document) {
        int charsMax = kind.documentCharsMax();
        if (charsMax == 0) {
            return document.isEmpty()
                    ? Optional.empty()
                    : Optional.of("a %s cannot have a document".formatted(text(kind)));
        }
        return document.isBlank() || document.length() > charsMax
                ? Optional.of(
                        "the document of a %s must have 1 to %d characters, not %d".formatted(text(kind), charsMax, document.length()))
                : Optional.empty();
    }

    private static Decision<IdentityEvent, IdentityReply> changed(
            IdentityCommand.OfEntity command, EntityRow row) {
        boolean leaves = row.entity().kind() == EntityKind.USER && row.isBare();
        return Decision.of(
                new EntityDone(row.entity()),
                leaves
                        ? new EntityDeleted(command.commandId(), row.entity(), command.atMs())
                        : new EntityChanged(command.commandId(), row, command.atMs()));
    }

    private static String named(Entity entity) {
        return text(entity.kind()) + " " + entity.name();
    }

    private static String text(EntityKind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    private static Decision<IdentityEvent, IdentityReply> invalid(String why) {
        return rejected(IdentityRejection.INVALID_INPUT, why);
    }

    private static Decision<IdentityEvent, IdentityReply> missing(String why) {
        return rejected(IdentityRejection.NO_SUCH_ENTITY, why);
    }

    private static Decision<IdentityEvent, IdentityReply> tooMany(String why) {
        return rejected(IdentityRejection.LIMIT_EXCEEDED, why);
    }

    private static Decision<IdentityEvent, IdentityReply> rejected(
            IdentityRejection why, String detail) {
        return Decision.reply(new IdentityRejected(why, detail));
    }
}
