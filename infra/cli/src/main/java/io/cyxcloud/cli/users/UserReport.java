package io.cyxcloud.cli.users;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.identity.AccessKeyRow;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityReply.IdentityRejected;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.s3.identity.AccessKeyPair;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Formats users, groups, policies, access keys and rejections as text. Pure. */
final class UserReport {

    private UserReport() {}

    /** Returns a table with one line per user. */
    static String users(List<UserRow> users) {
        StringBuilder out = new StringBuilder();
        out.append(
                "name                 display name             keys  created              "
                        + " owner\n");
        for (UserRow user : users) {
            out.append(
                    String.format(
                            Locale.ROOT,
                            "%-20s %-24s %4d  %-20s  %s%n",
                            user.name(),
                            user.displayName(),
                            user.keys().size(),
                            time(user.createdMs()),
                            user.ownerId()));
        }
        return out.toString();
    }

    /** Returns a table with one line per access key. */
    static String keys(UserRow user) {
        StringBuilder out = new StringBuilder("access key               status    created\n");
        for (AccessKeyRow key : user.keys()) {
            out.append(
                    String.format(
                            Locale.ROOT,
                            "%-24s %-8s  %s%n",
                            key.accessKey(),
                            key.status().name().toLowerCase(Locale.ROOT),
                            time(key.createdMs())));
        }
        return out.toString();
    }

    /**
     * A policy of a user or group.
     *
     * @param document null for a managed policy, which stores its own document
     */
    record PolicyRow(String policy, boolean managed, @Nullable String document) {}

    /** Returns an entity's inline policies followed by its managed policies. */
    static List<PolicyRow> policies(EntityRow entity) {
        return Stream.concat(
                        entity.inline().stream()
                                .map(own -> new PolicyRow(own.name(), false, own.document())),
                        entity.attached().stream().map(name -> new PolicyRow(name, true, null)))
                .toList();
    }

    /** Returns one line per policy. */
    static String text(List<PolicyRow> policies) {
        return policies.stream()
                .map(row ->
                        row.policy() + " " + (row.managed() ? "(managed)" : row.document()) + "\n")
                .collect(Collectors.joining());
    }

    /** A group and its members. */
    record GroupRow(String group, int policyCount, List<String> members) {}

    /**
     * Returns the groups with their members.
     *
     * @param users the users that have an entity row
     */
    static List<GroupRow> groups(List<EntityRow> groups, List<EntityRow> users) {
        return groups.stream().map(group -> row(group, users)).toList();
    }

    private static GroupRow row(EntityRow group, List<EntityRow> users) {
        String name = group.entity().name();
        return new GroupRow(
                name,
                group.inline().size() + group.attached().size(),
                users.stream()
                        .filter(user -> user.groups().contains(name))
                        .map(user -> user.entity().name())
                        .toList());
    }

    /** Returns a table with one line per group. */
    static String table(List<GroupRow> groups) {
        StringBuilder out = new StringBuilder("group                policies  members\n");
        for (GroupRow row : groups) {
            out.append(
                    String.format(
                            Locale.ROOT,
                            "%-20s %8d  %s%n",
                            row.group(),
                            row.policyCount(),
                            String.join(" ", row.members())));
        }
        return out.toString();
    }

    /** Formats a key pair for an AWS credentials file. The secret is never shown again. */
    static String credentials(AccessKeyPair pair) {
        return """
        aws_access_key_id = %s
        aws_secret_access_key = %s
        """
                .formatted(pair.accessKey(), pair.secret());
    }

    static String credentialsJson(AccessKeyPair pair) {
        ObjectNode object = Json.MAPPER.createObjectNode();
        object.put("accessKey", pair.accessKey());
        object.put("secret", pair.secret());
        return object + "\n";
    }

    /** Returns one line that describes the rejection and how to resolve it. */
    static String explain(IdentityRejected rejected) {
        return rejected.detail()
                + switch (rejected.reason()) {
                    case ENTITY_ALREADY_EXISTS -> ": choose another name, or use the existing one";
                    case NO_SUCH_ENTITY ->
                            ": run 'cyxcloud user list' or 'cyxcloud user group list' to see the"
                                    + " existing names";
                    case DELETE_CONFLICT ->
                            ": delete them first ('cyxcloud user key list NAME',"
                                    + " 'cyxcloud user policy list NAME', 'cyxcloud user group"
                                    + " list')";
                    // The rejection of a full log has its own advice.
                    case LIMIT_EXCEEDED ->
                            rejected.detail().contains("cyxcloud user log-limit")
                                    ? ""
                                    : ", which is the limit: delete one first";
                    case INVALID_INPUT -> "";
                };
    }

    private static String time(long atMs) {
        return Instant.ofEpochMilli(atMs).truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
