package io.cyxcloud.events.identity;

import java.util.List;
import java.util.Objects;

/**
 * The stored state of a user, group, role or managed policy, excluding access keys. A user has a
 * row only while it has policies, groups or labels.
 *
 * @param id random id that is never reused; for a user, its {@link UserRow#ownerId}
 * @param document JSON of a managed policy, or of a role's trust policy; otherwise empty
 * @param version number of times that the document has been set
 * @param changedMs time at which the document was set, Unix ms
 * @param inline inline policies, sorted by name
 * @param attached names of the attached managed policies, sorted
 * @param groups names of the user's groups, sorted
 * @param sessionSecondsMax the longest session of a role
 * @param source the MinIO policy that the document was translated from, only for display; empty for
 *     none
 */
public record EntityRow(
        Entity entity,
        String id,
        String description,
        String document,
        int version,
        long createdMs,
        long changedMs,
        List<InlinePolicy> inline,
        List<String> attached,
        List<String> groups,
        EntityLabels labels,
        int sessionSecondsMax,
        String source) {
    public EntityRow {
        inline = List.copyOf(inline);
        attached = List.copyOf(attached);
        groups = List.copyOf(groups);
    }

    /** Creates a row without policies or groups. */
    public static EntityRow of(
            Entity entity, String id, String description, String document, long createdMs) {
        return of(entity, id, description, document, "", createdMs);
    }

    public static EntityRow of(
            Entity entity,
            String id,
            String description,
            String document,
            String source,
            long createdMs) {
        return new EntityRow(
                entity,
                id,
                description,
                document,
                document.isEmpty() ? 0 : 1,
                createdMs,
                createdMs,
                List.of(),
                List.of(),
                List.of(),
                EntityLabels.NONE,
                IdentityLimits.ROLE_SECONDS_DEFAULT,
                source);
    }

    /** Returns a copy with a new document and the next version number. */
    public EntityRow withDocument(String other, String otherSource, long atMs) {
        return new EntityRow(
                entity,
                id,
                description,
                other,
                version + 1,
                createdMs,
                atMs,
                inline,
                attached,
                groups,
                labels,
                sessionSecondsMax,
                otherSource);
    }

    public EntityRow withInline(List<InlinePolicy> policies) {
        return with(policies, attached, groups);
    }

    public EntityRow withAttached(List<String> policies) {
        return with(inline, policies, groups);
    }

    public EntityRow withGroups(List<String> names) {
        return with(inline, attached, names);
    }

    public EntityRow withLabels(EntityLabels other) {
        return new EntityRow(
                entity,
                id,
                description,
                document,
                version,
                createdMs,
                changedMs,
                inline,
                attached,
                groups,
                other,
                sessionSecondsMax,
                source);
    }

    /** Returns a copy with the command's changes. */
    public EntityRow updatedBy(IdentityCommand.UpdateRole update) {
        return new EntityRow(
                entity,
                id,
                Objects.requireNonNullElse(update.description(), description),
                document,
                version,
                createdMs,
                changedMs,
                inline,
                attached,
                groups,
                labels,
                update.sessionSecondsMax() == 0 ? sessionSecondsMax : update.sessionSecondsMax(),
                source);
    }

    public boolean hasNoPoliciesOrGroups() {
        return inline.isEmpty() && attached.isEmpty() && groups.isEmpty();
    }

    private EntityRow with(
            List<InlinePolicy> policies, List<String> managed, List<String> memberships) {
        return new EntityRow(
                entity,
                id,
                description,
                document,
                version,
                createdMs,
                changedMs,
                policies,
                managed,
                memberships,
                labels,
                sessionSecondsMax,
                source);
    }
}
