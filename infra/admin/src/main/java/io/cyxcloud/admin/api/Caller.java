package io.cyxcloud.admin.api;

import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.policy.core.AdminActions;
import io.cyxcloud.s3.policy.core.BucketPolicy.Verdict;
import io.cyxcloud.s3.policy.core.GlobalConditionValues;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.RequestHead;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The authenticated sender of an admin request.
 *
 * @param head the request, for the condition keys of policies
 * @param nowMs the request time in Unix ms
 * @param lookUp returns the credential with its current policies, or throws if it was revoked
 */
public record Caller(
        Credential credential,
        Origin origin,
        Peer peer,
        RequestHead head,
        String requestId,
        long nowMs,
        UnaryOperator<Credential> lookUp) {
    /** How the caller authenticated. */
    public enum Origin {
        ACCESS_KEY,
        SESSION,
        /** A command that runs the API in its own process, with an operator's certificate. */
        CERTIFICATE
    }

    /** Returns the caller for a command that has an operator's certificate. It acts as root. */
    public static Caller operator() {
        return new Caller(
                Credential.root(
                        "-",
                        "-",
                        RootCredentials.OWNER_ID,
                        "operator:" + System.getProperty("user.name")),
                Origin.CERTIFICATE,
                new Peer("", true),
                RequestHead.of("POST", "/", Headers.of(Map.of())),
                UUID.randomUUID().toString(),
                System.currentTimeMillis(),
                UnaryOperator.identity());
    }

    /**
     * Returns this caller as of now, for work that outlasts a request. Throws {@link
     * AdminException} if its key is no longer valid.
     */
    public Caller refreshed() {
        return new Caller(
                lookUp.apply(credential),
                origin,
                peer,
                head,
                requestId,
                System.currentTimeMillis(),
                lookUp);
    }

    /** Returns the name for people: a user name, a role and its session, or {@code root}. */
    public String name() {
        return credential.name();
    }

    /** Returns the owner of the caller's jobs. A later user can have its ARN, but not its id. */
    public String principal() {
        return credential.arn() + " " + credential.ownerId();
    }

    /**
     * Returns the requester to record in the log. A stated one is followed by the caller's name.
     */
    public String requester(@Nullable String stated) {
        return stated == null || stated.isBlank() ? name() : stated + " (" + name() + ")";
    }

    /** Returns the origin for the commands that this request sends. */
    public RequestOrigin requestOrigin(String bucketName) {
        return new RequestOrigin(
                bucketName,
                origin == Origin.CERTIFICATE ? name() : credential.arn(),
                peer.address(),
                requestId);
    }

    /** Returns whether the caller's own policies leave an S3 action possible somewhere. */
    public boolean mayBeAllowed(String action) {
        return !isDenied(action, "*")
                && (!credential.requester().isMember()
                        || credential.policies().mayAllow(action.toLowerCase(Locale.ROOT)));
    }

    /** Returns whether the caller's policies allow an action, such as {@code admin:GetStatus}. */
    public boolean isAllowed(String action, String resource) {
        return verdict(action, resource) == Verdict.ALLOWED
                && (!AdminActions.ON_ALL_ACCOUNTS.contains(action) || reachesAllAccounts(resource));
    }

    /** Like {@link #isAllowed(String, String)}, for a bucket or object of a given account. */
    public boolean isAllowed(String action, String resource, String account) {
        return isAllowed(action, resource)
                && (credential.root()
                        || account.equals(credential.account())
                        || credential
                                .policies()
                                .reachesOtherAccount(
                                        action.toLowerCase(Locale.ROOT), resource, values()));
    }

    /** Returns whether the caller is root, or has {@link AdminActions#ACCESS_ALL_ACCOUNTS}. */
    public boolean reachesAllAccounts(String resource) {
        return credential.root() || credential.policies().reachesAllAccounts(resource, values());
    }

    /** Returns whether the caller's policies explicitly deny an action. */
    public boolean isDenied(String action, String resource) {
        return verdict(action, resource) == Verdict.DENIED;
    }

    /** Throws {@link AdminException} unless the caller's policies allow the action. */
    public void require(String action, String resource) {
        if (!isAllowed(action, resource)) {
            throw denial(action, resource);
        }
    }

    /** Returns the rejection for a missing permission. */
    public AdminException denial(String action, String resource) {
        String advice =
                credential.root()
                        ? "Remove the Deny from the bucket's policy first."
                        : credential.policies().restrictions().isEmpty()
                                ? "A policy must allow it, and none may deny it. Ask an administrator."
                                : "The limits of this access key or session apply in addition to its policies.";
        if (AdminActions.ON_ALL_ACCOUNTS.contains(action)) {
            advice = "It also needs " + AdminActions.ACCESS_ALL_ACCOUNTS + ". " + advice;
        }
        return AdminException.denied(
                "%s is not allowed to perform %s%s. %s"
                        .formatted(
                                name(),
                                action,
                                resource.equals("*") ? "" : " on " + resource,
                                advice));
    }

    private Verdict verdict(String action, String resource) {
        return credential.root()
                ? Verdict.ALLOWED
                : credential
                        .policies()
                        .evaluate(action.toLowerCase(Locale.ROOT), resource, values());
    }

    private GlobalConditionValues values() {
        return new GlobalConditionValues(head, credential.requester(), peer, nowMs);
    }
}
