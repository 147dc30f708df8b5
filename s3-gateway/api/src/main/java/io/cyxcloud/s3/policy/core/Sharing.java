package io.cyxcloud.s3.policy.core;

import io.cyxcloud.events.object.Acl;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Determines which buckets a requester may use without owning them, for ListBuckets.
 *
 * <p>A bucket is indexed under the accounts and members that its policy and ACL name, so finding a
 * requester's buckets does not read all policies. Grants to everyone have no index key: they would
 * put every public bucket into every listing.
 */
public final class Sharing {
    private static final String ACL = "acl:";
    private static final String ALLOW = "allow:";
    private static final String DENY = "deny:";
    private static final String MEMBER = "member:";

    /** The 128 bits of a member's id that its index key has room for. */
    private static final int MEMBER_ID_CHARS = 32;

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

    /**
     * Returns the index keys of a bucket with this policy, sorted.
     *
     * @param members is asked only if the policy grants something to a user or role
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedPolicy for a grant to a member that
     *     does not exist
     */
    public static List<String> indexKeys(BucketPolicy policy, Supplier<AccountMembers> members) {
        boolean namesEntities =
                policy.statements().stream()
                        .flatMap(statement -> statement.grantees().stream())
                        .anyMatch(principal -> principal.entity() != null);
        AccountMembers known = namesEntities ? members.get() : AccountMembers.NONE;
        return policy.statements().stream()
                .flatMap(statement -> indexKeys(statement, known))
                .distinct()
                .sorted()
                .toList();
    }

    private static Stream<String> indexKeys(Statement statement, AccountMembers members) {
        if (statement.inverted().principal()) {
            return Stream.concat(
                    Stream.of(DENY + ANYONE),
                    statement.grantees().stream()
                            .flatMap(principal -> members.resolve(principal).stream())
                            .map(Sharing::memberKey));
        }
        String effect = statement.allow() ? ALLOW : DENY;
        Stream<String> named =
                statement.principals().named().stream()
                        .map(principal ->
                                statement.allow()
                                        ? members.resolve(principal)
                                                .map(Sharing::memberKey)
                                                .orElse(ALLOW + accountId(principal))
                                        : DENY + accountId(principal));
        boolean anyone = statement.principals().wildcard() && !statement.isPublic();
        return Stream.concat(named, anyone ? Stream.of(effect + ANYONE) : Stream.of());
    }

    private static String accountId(Principals.Named principal) {
        String id = principal.ownerId();
        return AccountId.isAccountId(id) ? id : AccountId.of(id);
    }

    /** Returns the index key of the buckets whose policies grant something to a member's name. */
    static String memberKey(String id) {
        return MEMBER + id.substring(0, Math.min(id.length(), MEMBER_ID_CHARS));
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

    /** Returns the index keys of the buckets that may grant something to a requester. */
    public static List<String> grantKeys(String ownerId, String account) {
        return Stream.of(
                        ACL + AccountId.of(account),
                        ALLOW + AccountId.of(account),
                        ALLOW + AccountId.of(ownerId),
                        ALLOW + ANYONE,
                        memberKey(ownerId))
                .distinct()
                .toList();
    }

    /** Returns the index keys of the buckets that may deny something to a requester. */
    public static List<String> denyKeys(String ownerId, String account) {
        return Stream.of(DENY + AccountId.of(account), DENY + AccountId.of(ownerId), DENY + ANYONE)
                .distinct()
                .toList();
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
        return List.copyOf(shortest);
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
        ConditionValues any = new AnyRequest(values, false);
        String arn = PolicyRequest.arn(bucket);
        boolean inAccount = access.acls().owner().equals(requester.account());
        Set<String> keys = sampleKeys(access, requester, any);
        return USES.stream()
                .anyMatch(action ->
                        (action.onObject()
                                        ? keys.stream().map(key -> arn + "/" + key)
                                        : Stream.of(arn))
                                .map(resource ->
                                        new PolicyRequest(requester, action, resource, any))
                                .anyMatch(request -> access.allows(inAccount, List.of(request))));
    }

    /** A pattern matches its own text, so the key part of a resource is a key that it covers. */
    private static Set<String> sampleKeys(
            BucketAccess access, Requester requester, ConditionValues values) {
        Set<String> keys = new HashSet<>(Set.of("*"));
        resources(
                        access.policy(),
                        requester,
                        values,
                        one -> allowsUse(one) && one.principals().contains(requester))
                .map(Glob::pattern)
                .filter(pattern -> pattern.contains("/"))
                .forEach(pattern -> keys.add(pattern.substring(pattern.indexOf('/') + 1)));
        return keys;
    }

    /** Returns the resources of some of the requester's and the bucket's statements. */
    static Stream<Glob> resources(
            @Nullable BucketPolicy policy,
            Requester requester,
            ConditionValues values,
            Predicate<Statement> selected) {
        List<Statement> statements = new ArrayList<>(requester.policies().statements());
        requester.policies().restrictions().forEach(statements::addAll);
        statements.addAll(policy == null ? List.of() : policy.statements());
        return statements.stream()
                .filter(selected)
                .flatMap(statement -> statement.resources().stream())
                .mapMulti((resource, found) -> {
                    var _ =
                            resource.test(
                                    values,
                                    glob -> {
                                        found.accept(glob);
                                        return Match.NO;
                                    });
                });
    }

    private static boolean allowsUse(Statement statement) {
        return statement.allow() && USES.stream().anyMatch(statement::matchesAction);
    }

    record AnyRequest(ConditionValues current, boolean hasPrefix) implements ConditionValues {
        @Override
        public @Nullable String find(ConditionKey key, String tag) {
            return current.find(key, tag);
        }

        @Override
        public boolean isEvaluatedElsewhere(ConditionKey key) {
            return key.describesOperation() && !(hasPrefix && key == ConditionKey.PREFIX);
        }
    }
}
