package io.cyxcloud.admin.setup;

import io.cyxcloud.admin.keys.KeyApi;
import io.cyxcloud.admin.notification.NotificationApi;
import io.cyxcloud.ingest.keys.KeySet;
import io.cyxcloud.s3.notification.TargetAddress;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the buckets of a setup refer to: notification targets and encryption keys.
 *
 * @param usedTargets the location of a use, by the name of a target that is not declared
 * @param usedKeys the location of a declaration or use, by the name of a key
 * @param keys the names of the declared keys
 */
record DeclaredResources(
        List<NotificationApi.PutTarget> targets,
        Map<String, String> usedTargets,
        Map<String, String> usedKeys,
        List<String> keys) {
    static final DeclaredResources NONE =
            new DeclaredResources(List.of(), Map.of(), Map.of(), List.of());

    static DeclaredResources read(SetupNode root) {
        Map<String, String> usedTargets = new TreeMap<>();
        Map<String, String> usedKeys = new TreeMap<>();
        for (SetupNode bucket : root.at("buckets").entries()) {
            bucket.at("encryption")
                    .find("key")
                    .ifPresent(key -> usedKeys.put(key.text(), key.location()));
            for (SetupNode rule : bucket.at("notifications").items()) {
                usedTargets.put(rule.at("target").text(), rule.location());
            }
        }
        SetupNode keys = root.at("encryptionKeys");
        for (SetupNode key : keys.items()) {
            key.require(
                    KeySet.NAME.matcher(key.text()).matches(),
                    "expected a name of at most 256 letters, digits and _./:+=@-");
            usedKeys.put(key.text(), key.location());
        }
        List<SetupNode> targets = root.at("targets").entries();
        targets.forEach(target -> usedTargets.remove(target.name()));
        return new DeclaredResources(
                targets.stream().map(DeclaredResources::target).toList(),
                usedTargets,
                usedKeys,
                keys.texts());
    }

    private static NotificationApi.PutTarget target(SetupNode node) {
        node.allow("address authToken");
        String address = node.at("address").secret();
        String token = node.find("authToken").map(SetupNode::secret).orElse("");
        try {
            var _ = TargetAddress.parse(node.name(), address, token);
        } catch (IllegalArgumentException e) {
            node.require(
                    address.isEmpty(),
                    String.valueOf(e.getMessage()).replace(address, "the address"));
        }
        return new NotificationApi.PutTarget(node.name(), address, token, false);
    }

    void plan(Plan plan) throws IOException, InterruptedException {
        for (NotificationApi.PutTarget target : targets) {
            var trial =
                    new NotificationApi.PutTarget(
                            target.name(), target.address(), target.authToken(), true);
            if (plan.admin.call(NotificationApi.PUT, trial).changed()) {
                plan.add("set target " + target.name(), NotificationApi.PUT, target);
            }
        }
        for (var use : usedTargets.entrySet()) {
            plan.require(
                    plan.list(NotificationApi.LIST).targets().stream()
                            .anyMatch(target -> target.name().equals(use.getKey())),
                    use.getValue(),
                    "there is no target " + use.getKey());
        }
        // S3 accepts an unknown key as a default, and then rejects every upload.
        for (var use : usedKeys.entrySet()) {
            String name = use.getKey();
            KeyApi.Keys stored = plan.list(KeyApi.LIST);
            if (stored.keys().stream().noneMatch(key -> key.name().equals(name))) {
                plan.require(
                        keys.contains(name) && stored.replicated(),
                        use.getValue(),
                        "there is no such key; run 'cyxcloud keys create %s'%s"
                                .formatted(
                                        name,
                                        stored.replicated()
                                                ? ", or add it to encryptionKeys"
                                                : ", and give every role the new key file"));
                plan.add(
                        "create encryption key " + name + " (back up the keys again)",
                        KeyApi.CREATE,
                        new KeyApi.KeyName(name, false));
            }
        }
    }
}
