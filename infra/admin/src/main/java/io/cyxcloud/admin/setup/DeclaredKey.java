package io.cyxcloud.admin.setup;

import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.events.identity.IdentityLimits;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * An access key of a setup.
 *
 * @param key a null status, policy or expiry keeps the stored one; an empty policy or the expiry 0
 *     removes it
 */
record DeclaredKey(String accessKey, String location, UserApi.NewKey key) {
    static DeclaredKey read(String user, SetupNode node) {
        node.allow("accessKey secret policy expires enabled");
        String accessKey = node.at("accessKey").secret();
        String secret = node.at("secret").secret();
        IdentityLimits.accessKeyProblem(accessKey)
                .ifPresent(problem -> node.at("accessKey").require(false, problem));
        IdentityLimits.secretProblem(secret)
                .ifPresent(problem -> node.at("secret").require(false, problem));
        return new DeclaredKey(
                accessKey,
                node.location(),
                new UserApi.NewKey(
                        user,
                        accessKey,
                        secret,
                        node.find("policy")
                                .map(policy ->
                                        policy.value().isObject() && policy.value().isEmpty()
                                                ? ""
                                                : DeclaredIdentities.policy(
                                                        policy,
                                                        IdentityLimits.KEY_POLICY_CHARS_MAX))
                                .orElse(null),
                        node.find("expires").map(DeclaredKey::expiresMs).orElse(null),
                        node.find("enabled")
                                .map(on ->
                                        on.flag()
                                                ? AccessKeyStatus.ACTIVE
                                                : AccessKeyStatus.INACTIVE)
                                .orElse(null)));
    }

    private static long expiresMs(SetupNode node) {
        if (node.text().equals("never")) {
            return 0;
        }
        node.require(!node.text().startsWith("+"), "expected a time before the year 10000");
        return node.parse(node.text(), text -> Math.max(1, Instant.parse(text).toEpochMilli()), 0L);
    }

    /** Plans the key, given its user's stored keys and the key that signs the requests. */
    void plan(Plan plan, List<UserApi.Key> held, String callerKey)
            throws IOException, InterruptedException {
        UserApi.Key found =
                held.stream()
                        .filter(one -> one.accessKey().equals(accessKey))
                        .findFirst()
                        .orElse(null);
        String subject = " key %s of user %s".formatted(accessKey, key.name());
        long expiresMs = Objects.requireNonNullElse(key.expiresMs(), 0L);
        int stepCount = plan.steps.size();
        if (expiresMs != 0 && expiresMs <= System.currentTimeMillis()) {
            // An expired key cannot be created, and must not make the file fail from then on.
            if (found != null && found.expiresMs() != expiresMs) {
                planStatus(plan, found, AccessKeyStatus.INACTIVE, " expired" + subject);
            }
        } else if (found == null) {
            plan.add(
                    "create" + subject,
                    UserApi.CREATE_KEY,
                    new UserApi.NewKey(
                            key.name(),
                            accessKey,
                            key.secret(),
                            "".equals(key.policy()) ? null : key.policy(),
                            expiresMs == 0 ? null : expiresMs,
                            key.status()));
        } else {
            // The key is never enabled with a secret or limits that the file does not allow.
            if (key.status() == AccessKeyStatus.INACTIVE) {
                planStatus(plan, found, AccessKeyStatus.INACTIVE, subject);
            }
            if (!isCurrent(plan, found)) {
                plan.add(
                        "change" + subject + " (new secret, policy or expiry)",
                        UserApi.EDIT_KEY,
                        new UserApi.KeyEdit(
                                accessKey, key.secret(), key.policy(), key.expiresMs(), null));
            }
            if (key.status() == AccessKeyStatus.ACTIVE) {
                planStatus(plan, found, AccessKeyStatus.ACTIVE, subject);
            }
        }
        plan.require(
                plan.steps.size() == stepCount || !accessKey.equals(callerKey),
                location,
                "the key that applies the file cannot be changed by it; use another key");
    }

    private boolean isCurrent(Plan plan, UserApi.Key found)
            throws IOException, InterruptedException {
        String policy =
                key.policy() == null && found.restricted()
                        ? plan.admin
                                .call(UserApi.GET_KEY_POLICY, new UserApi.KeyId(accessKey))
                                .policy()
                        : key.policy();
        var digest =
                UserApi.KeyDigest.of(
                        accessKey,
                        Objects.requireNonNull(key.secret()),
                        Objects.toString(policy, ""));
        return (key.expiresMs() == null || key.expiresMs() == found.expiresMs())
                && plan.admin.call(UserApi.COMPARE_KEY, digest).matches();
    }

    private void planStatus(Plan plan, UserApi.Key found, AccessKeyStatus status, String subject) {
        if (found.status() != status) {
            plan.add(
                    (status == AccessKeyStatus.ACTIVE ? "enable" : "disable") + subject,
                    UserApi.UPDATE_KEY,
                    new UserApi.KeyChange(accessKey, status));
        }
    }
}
