package io.cyxcloud.placement.model;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityCommand.CreateEntity;
import io.cyxcloud.events.identity.IdentityCommand.DeleteEntity;
import io.cyxcloud.events.identity.IdentityCommand.ReplaceDocument;
import io.cyxcloud.events.identity.IdentityCommand.SetAttachment;
import io.cyxcloud.events.identity.IdentityCommand.SetInlinePolicy;
import io.cyxcloud.events.identity.IdentityCommand.SetMembership;
import io.cyxcloud.events.identity.InlinePolicy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A reference model of policies, groups and roles that keeps a set of facts per name. */
final class EntityModel {
    private final Map<EntityKind, Map<String, Set<String>>> facts = new TreeMap<>();

    EntityModel() {
        for (EntityKind kind : EntityKind.values()) {
            facts.put(kind, new TreeMap<>());
        }
    }

    boolean isBare(String user) {
        return !of(EntityKind.USER).containsKey(user);
    }

    /** Returns a text description of each entity of a kind. */
    List<String> describe(EntityKind kind) {
        return of(kind).entrySet().stream().map(e -> e.getKey() + e.getValue()).toList();
    }

    /** Describes a row in the format of {@link #describe}. */
    static String text(EntityRow row) {
        Set<String> facts = new TreeSet<>();
        for (InlinePolicy policy : row.inline()) {
            facts.add("inline " + policy.name() + " " + policy.document().length());
        }
        row.attached().forEach(name -> facts.add("attached " + name));
        row.groups().forEach(name -> facts.add("in " + name));
        return row.entity().name() + facts;
    }

    boolean apply(IdentityCommand.ForEntity command, Set<String> users) {
        Entity entity = command.entity();
        boolean isUser = entity.kind() == EntityKind.USER;
        boolean present =
                isUser
                        ? users.contains(entity.name())
                        : of(entity.kind()).containsKey(entity.name());
        if (command instanceof CreateEntity) {
            return !isUser && of(entity.kind()).putIfAbsent(entity.name(), new TreeSet<>()) == null;
        }
        if (!present) {
            return false;
        }
        Set<String> own = of(entity.kind()).computeIfAbsent(entity.name(), _ -> new TreeSet<>());
        boolean done =
                switch (command) {
                    case CreateEntity _ -> throw new IllegalStateException();
                    case DeleteEntity _ -> !isUser && own.isEmpty() && !isUsed(entity);
                    case ReplaceDocument _ -> entity.kind().documentCharsMax() > 0;
                    case IdentityCommand.ChangeLabels _, IdentityCommand.UpdateRole _ ->
                            throw new IllegalStateException();
                    case SetInlinePolicy set -> entity.kind().hasPolicies() && setInline(own, set);
                    case SetAttachment set ->
                            entity.kind().hasPolicies()
                                    && of(EntityKind.POLICY).containsKey(set.policy())
                                    && set(own, "attached " + set.policy(), set.attached());
                    case SetMembership set ->
                            of(EntityKind.GROUP).containsKey(set.group())
                                    && set(own, "in " + set.group(), set.member());
                };
        if ((isUser && own.isEmpty()) || (done && command instanceof DeleteEntity)) {
            of(entity.kind()).remove(entity.name());
        }
        return done;
    }

    private boolean isUsed(Entity entity) {
        String fact = (entity.kind() == EntityKind.GROUP ? "in " : "attached ") + entity.name();
        return entity.kind() != EntityKind.ROLE
                && facts.values().stream()
                        .flatMap(names -> names.values().stream())
                        .anyMatch(own -> own.contains(fact));
    }

    private static boolean setInline(Set<String> own, SetInlinePolicy set) {
        String start = "inline " + set.policy() + " ";
        String document = set.document();
        if (document == null) {
            return own.removeIf(fact -> fact.startsWith(start));
        }
        int others =
                own.stream()
                        .filter(fact -> fact.startsWith("inline ") && !fact.startsWith(start))
                        .mapToInt(fact -> Integer.parseInt(fact.substring(start.length())))
                        .sum();
        if (others + document.length() > set.entity().kind().inlineCharsMax()) {
            return false;
        }
        own.removeIf(fact -> fact.startsWith(start));
        return own.add(start + document.length());
    }

    private static boolean set(Set<String> own, String fact, boolean present) {
        return present ? own.add(fact) || own.contains(fact) : own.remove(fact);
    }

    private Map<String, Set<String>> of(EntityKind kind) {
        return Objects.requireNonNull(facts.get(kind));
    }
}
