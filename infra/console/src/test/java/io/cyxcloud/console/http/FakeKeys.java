package io.cyxcloud.console.http;

import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.Credentials;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import io.cyxcloud.s3.protocol.core.Owner;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Access keys that a test can add and revoke. Each secret is {@link #SECRET}. */
final class FakeKeys implements Credentials {
    static final String ROOT = "ROOT";
    static final String SECRET = "secret";

    final Map<String, Credential> keys =
            new ConcurrentHashMap<>(Map.of(ROOT, Credential.root(ROOT, SECRET, "root-id", "root")));

    /** Adds a user whose name is its access key. A statement is given as JSON. */
    void add(String name, String... statements) {
        Credential user = Credential.user(name, SECRET, name + "-id", name, name);
        if (statements.length > 0) {
            String document =
                    "{\"Version\":\"2012-10-17\",\"Statement\":["
                            + String.join(",", statements)
                            + "]}";
            var parsed =
                    Objects.requireNonNull(
                            IdentityPolicies.NONE
                                    .withSessionPolicy(document)
                                    .restrictions()
                                    .getFirst());
            user = user.with(new IdentityPolicies(parsed, List.of()));
        }
        keys.put(name, user);
    }

    static String statement(String effect, String action, String resource) {
        return "{\"Effect\":\"%s\",\"Action\":\"%s\",\"Resource\":\"%s\"}"
                .formatted(effect, action, resource);
    }

    @Override
    public Optional<Credential> find(String accessKey) {
        return Optional.ofNullable(keys.get(accessKey));
    }

    @Override
    public Owner owner(String ownerId) {
        return new Owner(ownerId, ownerId);
    }
}
