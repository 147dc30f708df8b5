package io.cyxcloud.s3.policy.core;

import io.cyxcloud.events.object.Acl;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Determines which buckets of other owners a requester may use, for ListBuckets.
 *
 * <p>A bucket is indexed under the accounts that its policy and ACL name, so finding a requester's
 * buckets does not read all policies. Grants to everyone have no index key: they would put every
 * public bucket into every listing.
 */
public final class Sharing {
    private static final String ACL = "acl:";
    private static final String ALLOW = "allow:";
    private static final String DENY = "deny:";

    /** Stands for a statement whose principals are not listed. */
    private static final String ANYONE = "*";

    /**
     * The actions that count as use. Policies often grant others, such as location, on all buckets.
     */
    private static final List<Action> USES =
            List.of(
                    Action.LIST_BUCKET,
                    Action.LIST_BUCKET_VERSIONS,
                    Action.GET_OBJECT,
                    Action.GET_OBJECT_VERSION,
                    Action.PUT_OBJECT,
                    Action.DELETE_OBJECT,
                    Action.DELETE_OBJECT_VERSION);

    private Sharing() {}

    /** Returns the index keys of a bucket with this policy, sorted. */
    public static List<String> indexKeys(BucketPolicy policy) {
        return policy.statements().stream()
                .flatMap(Sharing::indexKeys)
                .distinct()
                .sorted()
                .toList();
    }

    private static Stream<String> indexKeys(Statement statement) {
        String effect = statement.allow() ? ALLOW : DENY;
        if (statement.inverted().principal()) {
            return statement.allow() ? Stream.of() : Stream.of(DENY + ANYONE);
        }
        Stream<String> named =
                statement.principals().named().stream()
                        .map(Principals.Named::ownerId)
                        .map(id -> AccountId.isAccountId(id) ? id : AccountId.of(id));
        boolean anyone = statement.principals().wildcard() && !statement.isPublic();
        return Stream.concat(named, anyone ? Stream.of(ANYONE) : Stream.of())
                .map(id -> effect + id);
    }

    /** Returns the index keys of a bucket with this ACL, sorted. */
    public static List<String> indexKeys(Acl acl) {
        return acl.grants().stream()
                .filter(grant -> !grant.isToGroup() && !grant.grantee().equals(acl.owner()))
                .map(grant -> ACL + AccountId.of(grant.grantee()))
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the index keys of the buckets that may grant something to an owner id. */
    public static List<String> grantKeys(String ownerId) {
        String account = AccountId.of(ownerId);
        return List.of(ACL + account, ALLOW + account, ALLOW + ANYONE);
    }

    /** Returns the index keys of the buckets that may deny something to an owner id. */
    public static List<String> denyKeys(String ownerId) {
        return List.of(DENY + AccountId.of(ownerId), DENY + ANYONE);
    }

    /**
     * Returns prefixes of the names of all buckets that identity policies may allow to use. They
     * are sorted, and none starts with another.
     */
    public static List<String> namePrefixes(IdentityPolicies policies) {
        NavigableSet<String> all = new TreeSet<>();
        for (Statement statement : policies.statements()) {
            if (!allowsUse(statement)) {
                continue;
            }
            if (statement.inverted().resource()) {
                return List.of("");
            }
            statement
                    .resources()
                    .forEach(resource -> namePrefix(resource.widest()).ifPresent(all::add));
        }
        List<String> shortest = new ArrayList<>();
        for (String prefix : all) {
            if (shortest.isEmpty() || !prefix.startsWith(shortest.getLast())) {
                shortest.add(prefix);
            }
        }
        return shortest;
    }

    private static Optional<String> namePrefix(Glob resource) {
        String start = PolicyRequest.arn("");
        String literal = resource.pattern().split("[*?/]", 2)[0];
        if (literal.startsWith(start)) {
            return Optional.of(literal.substring(start.length()));
        }
        return start.startsWith(literal) ? Optional.of("") : Optional.empty();
    }

    /**
     * Returns whether a requester that does not own a bucket may list it, or read, write or delete
     * some object in it. It tries the keys that the Allow statements describe.
     *
     * @param values the values of the current request. Conditions on those that the requester
     *     chooses for each request, such as a prefix, count as satisfiable
     */
    public static boolean mayUse(
            BucketAccess access, String bucket, Requester requester, ConditionValues values) {
        ConditionValues any = new AnyRequest(values);
        String arn = PolicyRequest.arn(bucket);
        Set<String> keys = sampleKeys(access, requester, any);
        return USES.stream()
                .anyMatch(action ->
                        (action.onObject()
                                        ? keys.stream().map(key -> arn + "/" + key)
                                        : Stream.of(arn))
                                .map(resource ->
                                        new PolicyRequest(requester, action, resource, any))
                                .anyMatch(request -> access.allows(false, List.of(request))));
    }

    /** A pattern matches its own text, so the key part of a resource is a key that it covers. */
    private static Set<String> sampleKeys(
            BucketAccess access, Requester requester, ConditionValues values) {
        List<Statement> statements = new ArrayList<>(requester.policies().statements());
        requester.policies().restrictions().forEach(statements::addAll);
        statements.addAll(access.policy() == null ? List.of() : access.policy().statements());
        Set<String> keys = new HashSet<>(Set.of("*"));
        statements.stream()
                .filter(statement ->
                        allowsUse(statement) && statement.principals().contains(requester))
                .flatMap(statement -> statement.resources().stream())
                .forEach(resource -> {
                    var _ =
                            resource.test(
                                    values,
                                    glob -> {
                                        int slash = glob.pattern().indexOf('/');
                                        if (slash >= 0) {
                                            keys.add(glob.pattern().substring(slash + 1));
                                        }
                                        return Match.NO;
                                    });
                });
        return keys;
    }

    private static boolean allowsUse(Statement statement) {
        return statement.allow() && USES.stream().anyMatch(statement::matchesAction);
    }

    private record AnyRequest(ConditionValues current) implements ConditionValues {
        @Override
        public @Nullable String find(ConditionKey key, String tag) {
            return current.find(key, tag);
        }

        @Override
        public boolean isEvaluatedElsewhere(ConditionKey key) {
            return key.describesOperation();
        }
    }
}
