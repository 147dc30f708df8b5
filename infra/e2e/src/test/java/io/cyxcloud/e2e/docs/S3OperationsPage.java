package io.cyxcloud.e2e.docs;

import static java.util.stream.Collectors.joining;

import io.cyxcloud.s3.operations.core.ApiOperation;
import io.cyxcloud.s3.operations.core.Member;
import io.cyxcloud.s3.operations.core.Route;
import io.cyxcloud.s3.operations.core.S3Api;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Renders the gateway's table of S3 operations and request members. */
final class S3OperationsPage {
    /** Longer lists of operations are replaced by their count. */
    private static final int OPERATIONS_NAMED_MAX = 6;

    private record Treatment(String treatment, String reason, List<String> operations) {}

    private S3OperationsPage() {}

    static String render() {
        return new Page("S3 operations")
                .paragraph(
                        "[S3 compatibility](s3-compatibility.md) explains the states and the"
                                + " behaviour of each feature. `b` is a bucket and `k` a key.")
                .heading(2, "Operations")
                .table(
                        List.of("operation", "request", "supported", "remarks"),
                        S3Api.OPERATIONS.stream()
                                .map(api ->
                                        List.of(
                                                api.name(),
                                                request(api.route()),
                                                support(api),
                                                api.remarks()))
                                .toList())
                .heading(2, "Request members that are not implemented")
                .table(List.of("members", "operations", "treatment", "note"), members())
                .toString();
    }

    private static String request(Route route) {
        String query =
                route.selectors().stream()
                        .map(s -> s.value().isEmpty() ? s.name() : s.name() + "=" + s.value())
                        .collect(joining("&"));
        return "`%s %s%s`%s"
                .formatted(
                        route.method(),
                        route.path(),
                        query.isEmpty() ? "" : "?" + query,
                        route.header() == null ? "" : " with `" + route.header() + "`");
    }

    private static String support(ApiOperation api) {
        return switch (api.handler()) {
            case null -> "no";
            case GET_BUCKET_SETTING, PUT_BUCKET_SETTING -> "off";
            default -> "yes";
        };
    }

    /** Members with the same treatment in the same operations share a row. */
    private static List<List<String>> members() {
        Map<String, Map<Member, List<String>>> byName = new TreeMap<>();
        for (ApiOperation api : S3Api.OPERATIONS) {
            api.members()
                    .all()
                    .forEach((name, member) -> {
                        if (member.support() != Member.Support.IMPLEMENTED) {
                            byName.computeIfAbsent(name, _ -> new LinkedHashMap<>())
                                    .computeIfAbsent(member, _ -> new ArrayList<>())
                                    .add(api.name());
                        }
                    });
        }
        Map<Treatment, List<String>> rows = new LinkedHashMap<>();
        byName.forEach((name, uses) ->
                uses.forEach((member, operations) ->
                        rows.computeIfAbsent(
                                        new Treatment(
                                                treatment(member), member.reason(), operations),
                                        _ -> new ArrayList<>())
                                .add("`" + (name.endsWith("-") ? name + "*" : name) + "`")));
        List<List<String>> table = new ArrayList<>();
        rows.forEach((key, names) -> {
            int count = key.operations().size();
            String operations =
                    count > OPERATIONS_NAMED_MAX
                            ? count + " operations"
                            : String.join(", ", key.operations());
            table.add(List.of(String.join(", ", names), operations, key.treatment(), key.reason()));
        });
        return table;
    }

    private static String treatment(Member member) {
        if (member.support() != Member.Support.IGNORED) {
            return "rejected";
        }
        return member.values().isEmpty()
                ? "ignored"
                : member.values().stream()
                        .map(value -> value.isEmpty() ? "empty" : "`" + value + "`")
                        .collect(joining(" or ", "rejected unless ", ""));
    }
}
