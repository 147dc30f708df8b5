package io.cyxcloud.cli.users;

import io.cyxcloud.admin.api.Documents;
import io.cyxcloud.admin.identity.PolicyApi;
import io.cyxcloud.admin.identity.UserApi;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats users, groups, policies and access keys as text. Pure. */
final class UserReport {

    private UserReport() {}

    /** Returns a table with one line per user. */
    static String users(List<UserApi.User> users) {
        StringBuilder out = new StringBuilder();
        out.append(
                "name                 display name             keys  created              "
                        + " account  id\n");
        for (UserApi.User user : users) {
            out.append(
                    String.format(
                            Locale.ROOT,
                            "%-20s %-24s %4s  %-20s  %-7s  %s%n",
                            user.name(),
                            user.displayName(),
                            user.keys() == null ? "?" : String.valueOf(user.keys().size()),
                            time(user.createdMs()),
                            user.tenant() ? "tenant" : "root",
                            user.ownerId() + mark(user.disabled())));
        }
        return out.toString();
    }

    /** Returns a table with one line per access key. */
    static String keys(List<UserApi.Key> keys, long nowMs) {
        String line = "%-24s %-8s  %-20s  %-20s  %s%n";
        StringBuilder out =
                new StringBuilder(
                        line.formatted("access key", "status", "created", "expires", "policy"));
        for (UserApi.Key key : keys) {
            boolean expires = key.expiresMs() != 0;
            out.append(
                    line.formatted(
                            key.accessKey(),
                            expires && key.expiresMs() <= nowMs
                                    ? "expired"
                                    : key.status().name().toLowerCase(Locale.ROOT),
                            time(key.createdMs()),
                            expires ? time(key.expiresMs()) : "never",
                            key.restricted() ? "own" : "none"));
        }
        return out.toString();
    }

    /** Returns one line per managed or built-in policy. */
    static String catalog(List<PolicyApi.Policy> policies) {
        return policies.stream()
                .map(row ->
                        "%-24s %-8s  %s%n"
                                .formatted(
                                        row.name(),
                                        row.builtIn() ? "built-in" : "managed",
                                        row.description()))
                .collect(Collectors.joining());
    }

    /** Returns one line per policy. */
    static String text(List<PolicyApi.HeldPolicy> policies) {
        return policies.stream()
                .map(row ->
                        row.policy() + " " + (row.managed() ? "(managed)" : row.document()) + "\n")
                .collect(Collectors.joining());
    }

    /** Returns a table with one line per group. */
    static String table(List<UserApi.Group> groups) {
        StringBuilder out = new StringBuilder("group                policies  members\n");
        for (UserApi.Group row : groups) {
            out.append(
                    String.format(
                            Locale.ROOT,
                            "%-20s %8d  %s%n",
                            row.group() + mark(row.disabled()),
                            row.policyCount(),
                            row.members() == null ? "?" : String.join(" ", row.members())));
        }
        return out.toString();
    }

    /** Formats a key pair for an AWS credentials file. The secret is never shown again. */
    static String credentials(UserApi.CreatedKey pair) {
        return """
        aws_access_key_id = %s
        aws_secret_access_key = %s
        """
                .formatted(pair.accessKey(), pair.secret());
    }

    /** Returns one JSON object per line. */
    static String json(List<? extends Record> rows) {
        return rows.stream().map(row -> Documents.toJson(row) + "\n").collect(Collectors.joining());
    }

    private static String mark(boolean disabled) {
        return disabled ? " (disabled)" : "";
    }

    private static String time(long atMs) {
        return Instant.ofEpochMilli(atMs).truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
