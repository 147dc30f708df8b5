package io.cyxcloud.s3.policy.core;

import io.cyxcloud.events.identity.KeyLimits;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Turns the limits of an access key into restrictions. Every API evaluates those before it
 * considers ownership or an Allow, so none needs its own check. Pure.
 */
final class KeyRestrictions {
    /**
     * The actions that yield access without the key's limits. They are denied for every user,
     * because an administrator could create another administrator. A join token yields the root
     * key. Any change of a policy, a membership, a path or a tag can add rights to another
     * credential, or to a web identity. Migrations and replication act as root, and outlast the
     * key.
     */
    private static final String ESCAPES =
            """
            "iam:CreateAccessKey", "admin:ManageOwnKeys", "admin:CreateJoinToken",
            "iam:CreateRole", "iam:CreatePolicy*", "iam:Delete*Policy", "iam:Put*", "iam:Update*",
            "iam:Attach*", "iam:Detach*", "iam:Add*", "iam:Remove*", "iam:Tag*", "iam:Untag*",
            "admin:StartMigration", "admin:SetReplicationTarget"
            """;

    private static final List<Statement> NO_ESCAPES = allExcept(ESCAPES);
    private static final List<Statement> NO_ESCAPES_OR_ROLES =
            allExcept(ESCAPES + ", \"sts:AssumeRole\"");

    /** A role has other values for these condition keys, so a Deny could cease to match. */
    private static final Pattern DESCRIBES_USER =
            Pattern.compile("aws:(username|userid|principal)", Pattern.CASE_INSENSITIVE);

    private KeyRestrictions() {}

    static List<List<Statement>> of(KeyLimits limits, Function<String, List<Statement>> parser) {
        String policy = limits.policy();
        if (policy.isEmpty()) {
            return limits.expiresMs() == 0 ? List.of() : List.of(NO_ESCAPES);
        }
        return List.of(
                DESCRIBES_USER.matcher(policy).find() ? NO_ESCAPES_OR_ROLES : NO_ESCAPES,
                parser.apply(policy));
    }

    private static List<Statement> allExcept(String actions) {
        return Statement.named(
                "the built-in policy for limited access keys",
                IdentityPolicyParser.parse(
                        """
                        {"Statement": [
                          {"Effect": "Allow", "Action": ["*", "admin:*", "cyx:*"], "Resource": "*"},
                          {"Effect": "Deny", "Action": [%s], "Resource": "*"}]}
                        """
                                .formatted(actions)));
    }
}
