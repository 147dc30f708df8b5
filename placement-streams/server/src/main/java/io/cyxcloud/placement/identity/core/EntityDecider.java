package io.cyxcloud.placement.identity.core;

import io.cyxcloud.events.identity.BuiltInPolicy;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityLabels;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityCommand.ChangeLabels;
import io.cyxcloud.events.identity.IdentityCommand.CreateEntity;
import io.cyxcloud.events.identity.IdentityCommand.DeleteEntity;
import io.cyxcloud.events.identity.IdentityCommand.ReplaceDocument;
import io.cyxcloud.events.identity.IdentityCommand.SetAttachment;
import io.cyxcloud.events.identity.IdentityCommand.SetInlinePolicy;
import io.cyxcloud.events.identity.IdentityCommand.SetMembership;
import io.cyxcloud.events.identity.IdentityCommand.UpdateRole;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.IdentityEvent.EntityChanged;
import io.cyxcloud.events.identity.IdentityEvent.EntityDeleted;
import io.cyxcloud.events.identity.IdentityLimits;
import io.cyxcloud.events.identity.IdentityRejection;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.identity.IdentityReply.EntityDone;
import io.cyxcloud.events.identity.IdentityReply.IdentityRejected;
import io.cyxcloud.events.identity.InlinePolicy;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Decides commands about policies, groups and roles. All identity commands share one total order.
 * Policy documents are opaque text here; the sender of a command parses and validates them.
 */
public final class EntityDecider {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9+=,.@_-]+");
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9]{16,128}");

    private EntityDecider() {}

    public static Decision<IdentityEvent, IdentityReply> decide(
            EntityState state, IdentityCommand.ForEntity command) {
        if (state.previousReply() != null) {
            return Decision.reply(state.previousReply());
        }
        if (state.row() == null && BuiltInPolicy.isNamedBy(command.entity())) {
            return command instanceof CreateEntity
                    ? rejected(
                            IdentityRejection.ENTITY_ALREADY_EXISTS,
                            "a built-in policy has the name " + command.entity().name())
                    : invalid(
                            describe(command.entity())
                                    + " is built in, and cannot be changed or deleted");
        }
        if (state.row() == null && !(command instanceof CreateEntity)) {
            return notFound(describe(command.entity()) + " does not exist");
        }
        return switch (command) {
            case CreateEntity create -> create(state, create);
            case DeleteEntity delete -> delete(state.requireRow(), state.isUsed(), delete);
            case ReplaceDocument replace -> replace(state.requireRow(), replace);
            case ChangeLabels change -> relabel(state.requireRow(), change);
            case UpdateRole update -> update(state.requireRow().updatedBy(update), update);
            case SetInlinePolicy set -> setInline(state.requireRow(), set);
            case SetAttachment set -> setAttachment(state.requireRow(), state.targetExists(), set);
            case SetMembership set -> setMembership(state.requireRow(), state.targetExists(), set);
        };
    }

    private static Decision<IdentityEvent, IdentityReply> create(
            EntityState state, CreateEntity create) {
        Entity entity = create.entity();
        EntityKind kind = entity.kind();
        Optional<String> problem =
                kind == EntityKind.USER
                        ? Optional.of("users must be created with CreateUser")
                        : validateName(entity.name(), kind.nameCharsMax())
                                .or(() ->
                                        validateDocument(kind, create.document(), create.source()))
                                .or(() -> validateDescription(create.description()));
        if (problem.isPresent()) {
            return invalid(problem.get());
        }
        if (!ID.matcher(create.id()).matches()) {
            return invalid("an id must have 16 to 128 letters or digits");
        }
        if (state.row() != null) {
            return rejected(
                    IdentityRejection.ENTITY_ALREADY_EXISTS,
                    "%s already exists".formatted(describe(entity)));
        }
        if (state.count() >= kind.countMax()) {
            return limitExceeded(
                    "there are already %d entities of kind %s"
                            .formatted(state.count(), kindName(kind)));
        }
        return changed(
                create,
                EntityRow.of(
                        entity,
                        create.id(),
                        create.description(),
                        create.document(),
                        create.source(),
                        create.atMs()));
    }

    private static Decision<IdentityEvent, IdentityReply> delete(
            EntityRow row, boolean isUsed, DeleteEntity delete) {
        if (row.entity().kind() == EntityKind.USER) {
            return invalid("users must be deleted with DeleteUser");
        }
        if (isUsed || !row.hasNoPoliciesOrGroups()) {
            return rejected(
                    IdentityRejection.DELETE_CONFLICT,
                    describe(row.entity())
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
        return validateDocument(row.entity().kind(), replace.document(), replace.source())
                .map(EntityDecider::invalid)
                .orElseGet(() ->
                        changed(
                                replace,
                                row.withDocument(
                                        replace.document(), replace.source(), replace.atMs())));
    }

    private static Decision<IdentityEvent, IdentityReply> update(
            EntityRow updated, UpdateRole update) {
        return validateDescription(updated.description())
                .or(() -> IdentityLimits.roleSecondsProblem(updated.sessionSecondsMax()))
                .map(EntityDecider::invalid)
                .orElseGet(() -> changed(update, updated));
    }

    private static Decision<IdentityEvent, IdentityReply> relabel(
            EntityRow row, ChangeLabels change) {
        EntityLabels labels = row.labels().with(change);
        Optional<String> problem = labels.problem();
        if (problem.isPresent()) {
            return invalid(problem.get());
        }
        if (labels.tags().size() > EntityLabels.TAGS_MAX) {
            return limitExceeded(
                    "%s can have at most %d tags"
                            .formatted(describe(row.entity()), EntityLabels.TAGS_MAX));
        }
        return labels.equals(row.labels())
                ? Decision.reply(new EntityDone(row.entity()))
                : changed(change, row.withLabels(labels));
    }

    private static Decision<IdentityEvent, IdentityReply> setInline(
            EntityRow row, SetInlinePolicy set) {
        EntityKind kind = row.entity().kind();
        Optional<String> problem =
                kind.hasPolicies()
                        ? validateName(set.policy(), IdentityLimits.POLICY_NAME_CHARS_MAX)
                        : Optional.of("a managed policy cannot have inline policies");
        if (problem.isPresent()) {
            return invalid(problem.get());
        }
        List<InlinePolicy> policies = new ArrayList<>(row.inline());
        boolean existed = policies.removeIf(policy -> policy.name().equals(set.policy()));
        String document = set.document();
        if (document == null) {
            return existed
                    ? changed(set, row.withInline(policies))
                    : notFound(
                            "%s has no policy %s".formatted(describe(row.entity()), set.policy()));
        }
        if (document.isBlank()) {
            return invalid("a policy document must not be blank");
        }
        policies.add(new InlinePolicy(set.policy(), document));
        policies.sort(Comparator.comparing(InlinePolicy::name));
        int chars = policies.stream().mapToInt(policy -> policy.document().length()).sum();
        return chars > kind.inlineCharsMax()
                ? limitExceeded(
                        "the inline policies of %s total %d characters, %d over the limit for a %s"
                                .formatted(
                                        describe(row.entity()),
                                        chars,
                                        chars - kind.inlineCharsMax(),
                                        kindName(kind)))
                : changed(set, row.withInline(policies));
    }

    private static Decision<IdentityEvent, IdentityReply> setAttachment(
            EntityRow row, boolean policyExists, SetAttachment set) {
        if (!row.entity().kind().hasPolicies()) {
            return invalid("a policy cannot be attached to a managed policy");
        }
        if (!policyExists && BuiltInPolicy.parse(set.policy()).isEmpty()) {
            return notFound(describe(Entity.policy(set.policy())) + " does not exist");
        }
        List<String> attached = changed(row.attached(), set.policy(), set.attached());
        if (!set.attached() && attached.equals(row.attached())) {
            return notFound(
                    "policy %s is not attached to %s"
                            .formatted(set.policy(), describe(row.entity())));
        }
        return attached.size() > IdentityLimits.ATTACHED_MAX
                ? limitExceeded(
                        "%s already has %d managed policies"
                                .formatted(describe(row.entity()), row.attached().size()))
                : changed(set, row.withAttached(attached));
    }

    private static Decision<IdentityEvent, IdentityReply> setMembership(
            EntityRow row, boolean groupExists, SetMembership set) {
        if (!groupExists) {
            return notFound(describe(Entity.group(set.group())) + " does not exist");
        }
        List<String> groups = changed(row.groups(), set.group(), set.member());
        if (!set.member() && groups.equals(row.groups())) {
            return notFound("user %s is not in group %s".formatted(set.user(), set.group()));
        }
        return groups.size() > IdentityLimits.GROUPS_PER_USER_MAX
                ? limitExceeded(
                        "user %s is already in %d groups"
                                .formatted(set.user(), row.groups().size()))
                : changed(set, row.withGroups(groups));
    }

    /** Returns a sorted copy of {@code names} with {@code name} added or removed. */
    private static List<String> changed(List<String> names, String name, boolean include) {
        List<String> changed = new ArrayList<>(names);
        changed.remove(name);
        if (include) {
            changed.add(name);
        }
        changed.sort(Comparator.naturalOrder());
        return changed;
    }

    private static Optional<String> validateName(String name, int charsMax) {
        return name.length() <= charsMax && NAME.matcher(name).matches()
                ? Optional.empty()
                : Optional.of(
                        "a name must have 1 to %d letters, digits or any of +=,.@_-"
                                .formatted(charsMax));
    }

    private static Optional<String> validateDescription(String description) {
        return description.length() <= IdentityLimits.DESCRIPTION_CHARS_MAX
                ? Optional.empty()
                : Optional.of(
                        "a description must not exceed %d characters"
                                .formatted(IdentityLimits.DESCRIPTION_CHARS_MAX));
    }

    private static Optional<String> validateDocument(
            EntityKind kind, String document, String source) {
        int chars = document.length() + source.length();
        int charsMax = kind.documentCharsMax();
        if (charsMax == 0) {
            return chars == 0
                    ? Optional.empty()
                    : Optional.of("a %s cannot have a document".formatted(kindName(kind)));
        }
        return document.isBlank() || chars > charsMax
                ? Optional.of(
                        "the document of a %s must have 1 to %d characters, not %d"
                                .formatted(kindName(kind), charsMax, chars))
                : Optional.empty();
    }

    private static Decision<IdentityEvent, IdentityReply> changed(
            IdentityCommand.ForEntity command, EntityRow row) {
        boolean deletesRow =
                row.entity().kind() == EntityKind.USER
                        && row.hasNoPoliciesOrGroups()
                        && row.labels().equals(EntityLabels.NONE);
        return Decision.of(
                new EntityDone(row.entity()),
                deletesRow
                        ? new EntityDeleted(command.commandId(), row.entity(), command.atMs())
                        : new EntityChanged(command.commandId(), row, command.atMs()));
    }

    private static String describe(Entity entity) {
        return kindName(entity.kind()) + " " + entity.name();
    }

    private static String kindName(EntityKind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    private static Decision<IdentityEvent, IdentityReply> invalid(String reason) {
        return rejected(IdentityRejection.INVALID_INPUT, reason);
    }

    private static Decision<IdentityEvent, IdentityReply> notFound(String reason) {
        return rejected(IdentityRejection.NO_SUCH_ENTITY, reason);
    }

    private static Decision<IdentityEvent, IdentityReply> limitExceeded(String reason) {
        return rejected(IdentityRejection.LIMIT_EXCEEDED, reason);
    }

    private static Decision<IdentityEvent, IdentityReply> rejected(
            IdentityRejection reason, String detail) {
        return Decision.reply(new IdentityRejected(reason, detail));
    }
}
