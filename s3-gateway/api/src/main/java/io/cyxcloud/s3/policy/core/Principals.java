package io.cyxcloud.s3.policy.core;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The principals of a statement: the wildcard, or users and roles identified by owner id or account
 * id. A name alone is not a valid principal, because names can be reused and ids cannot.
 */
record Principals(boolean wildcard, List<Named> named) {
    /** An account or, if a name is present, the user or role with that name in the account. */
    record Named(String ownerId, @Nullable String userName) {}

    private static final String ID = "([0-9a-f]{64}|[0-9]{12})";
    private static final Pattern ACCOUNT =
            Pattern.compile("(?:arn:aws:iam::)?" + ID + "(?::root)?");
    private static final Pattern USER =
            Pattern.compile(
                    "arn:aws:iam::"
                            + ID
                            + ":(?:user|role)/(?:[!-~]{1,510}/)?([A-Za-z0-9+=,.@_-]{1,64})");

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
            return new Named(user.group(1), user.group(2));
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

    boolean contains(Requester requester) {
        return wildcard
                || named.stream()
                        .anyMatch(principal ->
                                AccountId.identifies(principal.ownerId, requester.ownerId())
                                        && (principal.userName == null
                                                || principal.userName.equals(requester.name())));
    }
}
