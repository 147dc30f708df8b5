package io.cyxcloud.s3.policy.core;

import io.cyxcloud.events.identity.Entity;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The principals of a statement: the wildcard, accounts, and users or roles.
 *
 * <p>A member's ARN does not tell it from an earlier member with the same name. So a Deny binds
 * whoever has the name, but a grant applies only to the member that had it when the policy was set.
 */
record Principals(boolean wildcard, List<Named> named) {
    /**
     * An account, a member's own id or, if an entity is present, that user or role in the account.
     */
    record Named(String ownerId, @Nullable Entity entity) {
        /** Returns whether this is the requester, its account, or an earlier holder of its name. */
        private boolean contains(Requester requester) {
            return isIdOf(requester)
                    || (AccountId.identifies(ownerId, requester.account())
                            && (entity == null || entity.equals(requester.entity())));
        }

        private boolean isIdOf(Requester requester) {
            return entity == null && AccountId.identifies(ownerId, requester.ownerId());
        }
    }

    private static final String ID = "([0-9a-f]{64}|[0-9]{12})";
    private static final Pattern ACCOUNT =
            Pattern.compile("(?:arn:aws:iam::)?" + ID + "(?::root)?");
    private static final Pattern USER =
            Pattern.compile(
                    "arn:aws:iam::"
                            + ID
                            + ":(user|role)/(?:[!-~]{1,510}/)?([A-Za-z0-9+=,.@_-]{1,64})");

    private static final Pattern SERVICE = Pattern.compile("[a-z0-9.-]{1,100}\\.amazonaws\\.com");

    private static final Pattern PROVIDER =
            Pattern.compile("(?:arn:aws:iam::[^:/]*:oidc-provider/)?([^:/]+(?::[0-9]+)?(?:/.+)?)");

    Principals {
        named = List.copyOf(named);
    }

    /** Parses an account, user or role principal. Returns null if the text is invalid. */
    static @Nullable Named parse(String text) {
        Matcher user = USER.matcher(text);
        if (user.matches()) {
            String name = user.group(3);
            return new Named(
                    user.group(1),
                    user.group(2).equals("user") ? Entity.user(name) : Entity.role(name));
        }
        Matcher account = ACCOUNT.matcher(text);
        boolean wellFormed = text.startsWith("arn:") == text.endsWith(":root");
        return account.matches() && wellFormed ? new Named(account.group(1), null) : null;
    }

    /** Parses an AWS service principal, such as log delivery. It never matches a requester. */
    static @Nullable Named service(String text) {
        return SERVICE.matcher(text).matches() ? new Named(text, null) : null;
    }

    /** Parses an OpenID Connect issuer from its ARN or its URL without the scheme. */
    static @Nullable Named provider(String text) {
        Matcher provider = PROVIDER.matcher(text);
        return provider.matches() ? ofProvider(provider.group(1)) : null;
    }

    /** Returns an issuer's principal. Its id cannot collide with an owner id. */
    static Named ofProvider(String name) {
        return new Named("oidc-provider/" + name.toLowerCase(Locale.ROOT), null);
    }

    /** Returns whether a Deny for these principals binds the requester. */
    boolean contains(Requester requester) {
        return wildcard || named.stream().anyMatch(principal -> principal.contains(requester));
    }

    /**
     * Returns whether a grant to these principals applies to the requester.
     *
     * @param actsForAccount whether a grant to the requester's account counts
     * @param heldName whether the requester, if it is a member, had its name when the policy was
     *     set
     */
    boolean grantsTo(Requester requester, boolean actsForAccount, boolean heldName) {
        boolean byName = heldName || !requester.isMember();
        return wildcard
                || named.stream()
                        .filter(principal -> principal.contains(requester))
                        .anyMatch(principal ->
                                principal.entity == null
                                        ? actsForAccount || principal.isIdOf(requester)
                                        : byName);
    }
}
