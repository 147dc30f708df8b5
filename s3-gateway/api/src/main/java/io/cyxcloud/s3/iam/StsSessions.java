package io.cyxcloud.s3.iam;

import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.Session;
import io.cyxcloud.s3.identity.AccessKeyPair;
import io.cyxcloud.s3.identity.SessionToken;
import io.cyxcloud.s3.policy.core.AccountId;
import io.cyxcloud.s3.policy.core.ConditionKey;
import io.cyxcloud.s3.policy.core.ConditionValues;
import io.cyxcloud.s3.policy.core.TrustPolicy;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.XmlWriter;

/** Implements the STS actions for caller identity and temporary credentials. */
final class StsSessions {
    /** 365 days, as in MinIO. */
    private static final int DELEGATED_SECONDS_MAX = 31_536_000;

    private static final int ROLE_SECONDS_DEFAULT = 3_600;
    private static final int USER_SECONDS_DEFAULT = 43_200;
    private static final int USER_SECONDS_MAX = 129_600;
    private static final int SECONDS_MIN = 900;
    static final long MS_PER_S = 1_000;

    private StsSessions() {}

    static void addTo(IamOperations operations) {
        operations.add("GetCallerIdentity", StsSessions::getCallerIdentity);
        operations.add("GetSessionToken", StsSessions::getSessionToken, "DurationSeconds");
        operations.add(
                "AssumeRole",
                StsSessions::assumeRole,
                "RoleArn",
                "RoleSessionName",
                "DurationSeconds",
                "Policy",
                "ExternalId");
    }

    private static void getCallerIdentity(IamCall call, XmlWriter out) {
        Credential caller = call.caller();
        out.text("Arn", caller.arn())
                .text("UserId", caller.ownerId())
                .text("Account", AccountId.of(caller.account()));
    }

    private static void getSessionToken(IamCall call, XmlWriter out) {
        Credential caller = call.caller();
        Session callerSession = caller.session();
        if (callerSession != null) {
            throw IamError.ACCESS_DENIED.failure(
                    "Cannot call GetSessionToken with session credentials");
        }
        call.requireNotDenied("*");
        int seconds = seconds(call.form(), USER_SECONDS_DEFAULT, USER_SECONDS_MAX);
        write(
                call.directory(),
                out,
                caller.ownerId(),
                new Session("", "", Session.sourceOf(caller), call.nowMs()),
                endMs(call, seconds),
                "");
    }

    /** Issues credentials with at most the caller's S3 permissions, so it needs no Allow. */
    private static void delegate(IamCall call, XmlWriter out) {
        Credential caller = call.caller();
        if (caller.session() != null) {
            throw IamError.ACCESS_DENIED.failure(
                    "AssumeRole without a role needs a long-term access key.");
        }
        if (caller.policies().hasDeny(TrustPolicy.ASSUME_ROLE, caller.arn(), call.values())) {
            throw call.unauthorized(caller.arn());
        }
        String given = call.form().first("RoleSessionName");
        String name =
                given == null || given.isEmpty()
                        ? "session"
                        : AssumeRoleRequest.checkSession(given);
        write(
                call.directory(),
                out,
                caller.ownerId(),
                new Session("", name, Session.sourceOf(caller), call.nowMs()),
                endMs(call, roleSeconds(call.form(), DELEGATED_SECONDS_MAX)),
                AssumeRoleRequest.sessionPolicy(call.form()));
        out.open("AssumedRoleUser")
                .text("AssumedRoleId", caller.ownerId() + ":" + name)
                .text("Arn", caller.arn())
                .close();
    }

    private static void assumeRole(IamCall call, XmlWriter out) {
        if (!AssumeRoleRequest.namesRole(call.form())) {
            delegate(call, out);
            return;
        }
        AssumeRoleRequest request = AssumeRoleRequest.of(call.form());
        call.requireNotDenied(request.arn());
        Credential caller = call.caller();
        EntityRow role =
                request.find(call.directory(), call.account())
                        .filter(row -> caller.root() || trusts(row, call))
                        .orElseThrow(() ->
                                call.unauthorized(request.arn())
                                        .withAdvice(
                                                "The role must exist and trust you. "
                                                        + AssumeRoleRequest.WITHOUT_ROLE));
        Session callerSession = caller.session();
        // AWS's limit for role chaining
        int secondsMax = callerSession == null ? role.sessionSecondsMax() : ROLE_SECONDS_DEFAULT;
        write(
                call.directory(),
                out,
                role.id(),
                new Session(
                        role.entity().name(),
                        request.session(),
                        callerSession == null
                                ? Session.sourceOf(caller)
                                : callerSession.sourceKey(),
                        call.nowMs()),
                endMs(call, roleSeconds(call.form(), secondsMax)),
                request.policy());
        request.write(out, role.id(), call.account());
    }

    /** A session ends with its key at the latest. */
    private static long endMs(IamCall call, int seconds) {
        return Math.min(call.nowMs() + seconds * MS_PER_S, call.keyExpiresMs());
    }

    private static boolean trusts(EntityRow role, IamCall call) {
        ConditionValues values =
                (key, tag) ->
                        key == ConditionKey.EXTERNAL_ID
                                ? call.form().first("ExternalId")
                                : call.values().find(key, tag);
        return TrustPolicy.parse(role.document())
                .trusts(
                        TrustPolicy.ASSUME_ROLE,
                        call.arn(role),
                        call.caller().requester(),
                        call.caller().requester().isMember() && existedAt(call, role.changedMs()),
                        values);
    }

    /** Returns whether the caller's user or role had been created by a time in Unix ms. */
    private static boolean existedAt(IamCall call, long atMs) {
        String id = call.caller().ownerId();
        return call.caller().userName().isEmpty()
                ? call.directory().entities(EntityKind.ROLE).stream()
                        .anyMatch(role -> role.id().equals(id) && role.createdMs() <= atMs)
                : call.directory().users().stream()
                        .anyMatch(user -> user.ownerId().equals(id) && user.createdMs() <= atMs);
    }

    static void write(
            IamDirectory directory,
            XmlWriter out,
            String ownerId,
            Session session,
            long expiresMs,
            String policy) {
        AccessKeyPair pair = AccessKeyPair.generate();
        String token =
                directory
                        .sessions()
                        .encrypt(
                                pair.accessKey(),
                                new SessionToken(
                                        pair.secret(), ownerId, session, expiresMs, policy));
        out.open("Credentials")
                .text("AccessKeyId", pair.accessKey())
                .text("SecretAccessKey", pair.secret())
                .text("SessionToken", token)
                .text("Expiration", IsoTime.format(expiresMs))
                .close();
    }

    /** Returns the requested duration of a role session. */
    static int roleSeconds(IamForm form, int max) {
        return seconds(form, ROLE_SECONDS_DEFAULT, max);
    }

    private static int seconds(IamForm form, int defaultSeconds, int max) {
        String text = form.first("DurationSeconds");
        if (text == null) {
            return defaultSeconds;
        }
        int seconds = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
        if (seconds < SECONDS_MIN || seconds > max) {
            throw IamError.VALIDATION_ERROR.failure(
                    "DurationSeconds must be between %d and %d.".formatted(SECONDS_MIN, max));
        }
        return seconds;
    }
}
