package io.cyxcloud.s3.iam;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.policy.core.AccountId;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The role parameters of an AssumeRole request.
 *
 * @param session the session name
 * @param policy the session policy as JSON; empty if the session has all of the role's permissions
 */
record AssumeRoleRequest(String arn, String name, String session, String policy) {
    static final String WITHOUT_ROLE =
            "For your own permissions, call AssumeRole without RoleArn or with arn:xxx:xxx:xxx:xxxx.";

    private static final int POLICY_CHARS_MAX = 2_048;
    private static final Pattern ROLE =
            Pattern.compile(
                    "arn:aws:iam::[0-9]{12}:role/(?:[!-~]{1,510}/)?([A-Za-z0-9+=,.@_-]{1,64})");
    private static final Pattern SESSION = Pattern.compile("[A-Za-z0-9+=,.@_-]{2,64}");

    /**
     * What users of MinIO pass where a client demands an ARN. It has none of the parts of a role's
     * ARN, so that no typing error turns a role into the caller's own permissions.
     */
    private static final Pattern PLACEHOLDER =
            Pattern.compile("(?i)(?!.*(iam|role|[0-9]{6}))arn:[\\w:*-]{1,128}");

    /** Returns whether the request asks for a role, whether or not its ARN is valid. */
    static boolean namesRole(IamForm form) {
        String arn = form.first("RoleArn");
        return arn != null && !arn.isEmpty() && !PLACEHOLDER.matcher(arn).matches();
    }

    static AssumeRoleRequest of(IamForm form) {
        String arn = form.required("RoleArn");
        Matcher matcher = ROLE.matcher(arn);
        if (!matcher.matches()) {
            throw IamError.VALIDATION_ERROR.failure(
                    "RoleArn must be the ARN that GetRole returns. " + WITHOUT_ROLE);
        }
        return new AssumeRoleRequest(
                arn,
                matcher.group(1),
                checkSession(form.required("RoleSessionName")),
                sessionPolicy(form));
    }

    static String checkSession(String name) {
        if (!SESSION.matcher(name).matches()) {
            throw IamError.VALIDATION_ERROR.failure(
                    "RoleSessionName must have 2 to 64 letters, digits or any of +=,.@_-");
        }
        return name;
    }

    /** Returns the validated session policy, or an empty text. */
    static String sessionPolicy(IamForm form) {
        String policy = form.first("Policy");
        String sessionPolicy = policy == null ? "" : IdentityPolicies.check(policy);
        if (sessionPolicy.length() > POLICY_CHARS_MAX) {
            throw IamError.PACKED_POLICY_TOO_LARGE.failure(
                    "A session policy can have at most %d characters".formatted(POLICY_CHARS_MAX));
        }
        return sessionPolicy;
    }

    /** Returns the role if it has exactly this ARN, which policies have been evaluated for. */
    Optional<EntityRow> find(IamDirectory directory, String account) {
        return directory
                .entity(Entity.role(name))
                .filter(row -> arn.equals(AccountId.iamArn(account, row)));
    }

    void write(XmlWriter out, String id, String account) {
        out.open("AssumedRoleUser")
                .text("AssumedRoleId", id + ":" + session)
                .text("Arn", Credential.arn(account, name, session))
                .close();
    }
}
