package io.cyxcloud.s3.policy.core;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityLabels;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.IdentityEvent.EntityChanged;
import io.cyxcloud.events.identity.IdentityEvent.EntityDeleted;
import io.cyxcloud.events.identity.InlinePolicy;
import io.cyxcloud.events.identity.KeyLimits;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The policies of users, groups and roles, folded from identity events. The decider limits their
 * number and size. Documents are parsed on demand and cached. One thread applies events; any thread
 * may look up.
 */
public final class IdentityPolicyStore {
    /** The total length of cached documents. Their parsed form takes ten times as much memory. */
    private static final int CACHE_CHARS_MAX = 4 << 20;

    private static final int BUILT_IN_CACHED_MAX = 4_096;

    /** Replaces a document that this version cannot parse, so that authorization fails closed. */
    private static final List<Statement> DENY_ALL =
            IdentityPolicyParser.parse(
                    "{\"Statement\":{\"Effect\":\"Deny\",\"Action\":\"*\",\"Resource\":\"*\"}}");

    /** A document and the parts of its name, which are joined only when it is parsed. */
    private record Named(String kind, String name, String group, String document) {
        String title() {
            return kind + name + (group.isEmpty() ? "" : " of group " + group);
        }
    }

    private final Map<Entity, EntityRow> rows = new ConcurrentHashMap<>();
    private final Map<Entity, Long> changedMs = new ConcurrentHashMap<>();
    private final LoadingCache<Named, List<Statement>> parsed =
            Caffeine.newBuilder()
                    .maximumWeight(CACHE_CHARS_MAX)
                    .weigher((Named policy, List<Statement> _) -> policy.document().length())
                    .executor(Runnable::run)
                    .build(IdentityPolicyStore::parseOrDenyAll);

    private final LoadingCache<String, Optional<EntityRow>> builtIn =
            Caffeine.newBuilder()
                    .maximumSize(BUILT_IN_CACHED_MAX)
                    .executor(Runnable::run)
                    .build(BuiltInPolicies::find);

    public void apply(IdentityEvent.ForEntity event) {
        switch (event) {
            case EntityChanged changed -> {
                markChanged(changed.row().entity(), changed.atMs());
                rows.put(changed.row().entity(), changed.row());
            }
            case EntityDeleted deleted -> {
                markChanged(deleted.entity(), deleted.atMs());
                rows.remove(deleted.entity());
            }
        }
    }

    /** Records a change in Unix ms. Call it first, so that no reader sees only its effect. */
    public void markChanged(Entity entity, long atMs) {
        changedMs.merge(entity, atMs, Math::max);
    }

    /** Returns when an entity, its groups or any of their policies last changed, in Unix ms. */
    public long changedMs(Entity entity) {
        EntityRow row = rows.get(entity);
        Stream<Entity> parts =
                row == null
                        ? Stream.empty()
                        : Stream.concat(
                                row.groups().stream().map(Entity::group),
                                row.attached().stream().map(Entity::policy));
        return parts.mapToLong(this::changedMs)
                .reduce(changedMs.getOrDefault(entity, 0L), Math::max);
    }

    /** Returns when any managed policy last changed, in Unix ms. */
    public long anyPolicyChangedMs() {
        return changedMs.entrySet().stream()
                .filter(one -> one.getKey().kind() == EntityKind.POLICY)
                .mapToLong(Map.Entry::getValue)
                .reduce(0, Math::max);
    }

    /** Returns the path and tags of an entity. */
    public EntityLabels labels(Entity entity) {
        EntityRow row = rows.get(entity);
        return row == null ? EntityLabels.NONE : row.labels();
    }

    /** Returns the combined policies of a user and the user's groups. */
    public IdentityPolicies ofUser(String name) {
        EntityRow user = rows.get(Entity.user(name));
        return user == null ? IdentityPolicies.NONE : of(user);
    }

    /** Returns a role's policies, or empty if no role has this name and id. */
    public Optional<IdentityPolicies> ofRole(String name, String id) {
        return Optional.ofNullable(rows.get(Entity.role(name)))
                .filter(role -> role.id().equals(id))
                .map(this::of);
    }

    /** Returns the combination of managed or built-in policies. An unknown name grants nothing. */
    public IdentityPolicies ofPolicies(List<String> names) {
        return combine(new ArrayList<>(), names);
    }

    /** Returns the restrictions of an access key, which also bind its sessions. */
    public List<List<Statement>> ofKey(KeyLimits limits) {
        return KeyRestrictions.of(
                limits,
                document -> parsed.get(new Named("the access key's policy", "", "", document)));
    }

    /** Collects an entity's inline, attached and group policies. */
    private IdentityPolicies of(EntityRow entity) {
        List<Statement> inline = new ArrayList<>();
        addInline(entity, "", inline);
        List<String> attached = new ArrayList<>(entity.attached());
        for (String name : entity.groups()) {
            EntityRow group = rows.get(Entity.group(name));
            if (group != null && group.labels().disabled()) {
                // Disabling a group must not widen the access of its members.
                List<Statement> own = new ArrayList<>();
                addInline(group, name, own);
                combine(own, group.attached()).statements().stream()
                        .filter(one -> !one.allow())
                        .forEach(inline::add);
            } else if (group != null) {
                addInline(group, name, inline);
                attached.addAll(group.attached());
            }
        }
        return combine(inline, attached);
    }

    private void addInline(EntityRow entity, String group, List<Statement> statements) {
        for (InlinePolicy policy : entity.inline()) {
            statements.addAll(
                    parsed.get(
                            new Named("inline policy ", policy.name(), group, policy.document())));
        }
    }

    /** Adds the attached policies to {@code statements}. */
    private IdentityPolicies combine(List<Statement> statements, List<String> attached) {
        for (String name : attached) {
            policy(name)
                    .map(row -> parsed.get(new Named("policy ", name, "", row.document())))
                    .ifPresent(statements::addAll);
        }
        return new IdentityPolicies(statements, List.of());
    }

    private Optional<EntityRow> policy(String name) {
        return Optional.ofNullable(rows.get(Entity.policy(name))).or(() -> builtIn.get(name));
    }

    private static List<Statement> parseOrDenyAll(Named policy) {
        try {
            return Statement.named(policy.title(), IdentityPolicyParser.parse(policy.document()));
        } catch (S3Exception e) {
            return Statement.named(policy.title() + ", which cannot be parsed,", DENY_ALL);
        }
    }
}
