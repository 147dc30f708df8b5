package io.cyxcloud.s3.iam;

import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.s3.auth.core.Session;
import io.cyxcloud.s3.policy.core.ConditionValues;
import io.cyxcloud.s3.policy.core.Requester;
import io.cyxcloud.s3.policy.core.TrustPolicy;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.util.Set;

/**
 * Implements STS AssumeRoleWithWebIdentity, which authenticates with an issuer's token instead of
 * an access key.
 */
final class WebIdentitySessions {
    static final String ACTION = "AssumeRoleWithWebIdentity";

    private static final Set<String> PARAMETERS =
            Set.of("RoleArn", "RoleSessionName", "WebIdentityToken", "DurationSeconds", "Policy");

    private WebIdentitySessions() {}

    /**
     * Handles a request, which needs no signature.
     *
     * @param account the owner id of root's account
     * @param values the request's global condition key values
     * @param nowMs the current time in Unix ms
     */
    static void handle(
            IamForm form,
            IamDirectory directory,
            String account,
            ConditionValues values,
            long nowMs,
            XmlWriter out) {
        form.requireKnown(PARAMETERS);
        AssumeRoleRequest request = AssumeRoleRequest.of(form);
        WebIdentity identity = directory.webIdentities().verify(form.required("WebIdentityToken"));
        EntityRow role =
                request.find(directory, account)
                        .filter(row -> trusts(row, request.arn(), identity, values))
                        .orElseThrow(() ->
                                IamError.ACCESS_DENIED.failure(
                                        "Not authorized to perform sts:" + ACTION));
        int seconds = StsSessions.roleSeconds(form, role.sessionSecondsMax());
        StsSessions.write(
                directory,
                out,
                role.id(),
                new Session(role.entity().name(), request.session(), "", nowMs),
                nowMs + seconds * StsSessions.MS_PER_S,
                request.policy());
        request.write(out, role.id(), account);
        out.text("Provider", identity.provider())
                .text("Audience", identity.audience())
                .text("SubjectFromWebIdentityToken", identity.subject());
    }

    private static boolean trusts(
            EntityRow role, String arn, WebIdentity identity, ConditionValues values) {
        return TrustPolicy.parse(role.document())
                .trusts(
                        TrustPolicy.ASSUME_ROLE_WITH_WEB_IDENTITY,
                        arn,
                        Requester.ofProvider(identity.provider()),
                        false,
                        identity.values(values));
    }
}
