package io.cyxcloud.jobs.migration.core;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Translates MinIO's admin actions. Pure. */
final class MinioAdminActions {
    /**
     * Actions here, and all of MinIO's actions whose effect they can have. An Allow must cover all
     * of those, and a Deny any. An Allow must also cover those after a plus sign, because {@code
     * mc} adds or removes a user together with its key.
     */
    private static final String TABLE =
            """
            admin:GetStatus = ServerInfo
            admin:GetBucketUsage = GetBucketQuota DataUsageInfo
            admin:SetBucketQuota = SetBucketQuota
            iam:CreateUser = CreateUser + CreateServiceAccount
            iam:DeleteUser = DeleteUser + RemoveServiceAccount
            iam:ListUsers = ListUsers
            iam:GetUser iam:GetUserPolicy iam:List*UserPolicies iam:ListGroupsForUser = GetUser
            iam:UpdateUser = EnableUser DisableUser
            iam:CreateGroup iam:AddUserToGroup = AddUserToGroup
            iam:DeleteGroup iam:RemoveUserFromGroup = RemoveUserFromGroup
            iam:ListGroups = ListGroups
            iam:GetGroup iam:GetGroupPolicy iam:List*GroupPolicies = GetGroup
            iam:UpdateGroup = EnableGroup DisableGroup
            iam:CreatePolicy iam:CreatePolicyVersion = CreatePolicy
            iam:DeletePolicy = DeletePolicy
            iam:ListPolicies = ListUserPolicies
            iam:GetPolicy iam:GetPolicyVersion = GetPolicy
            iam:Attach*Policy iam:Detach*Policy = AttachUserOrGroupPolicy UpdatePolicyAssociation
            iam:Put*Policy = CreatePolicy AttachUserOrGroupPolicy UpdatePolicyAssociation
            iam:CreateAccessKey admin:ManageOwnKeys = CreateServiceAccount
            iam:ListAccessKeys = ListServiceAccounts
            iam:UpdateAccessKey = UpdateServiceAccount CreateUser EnableUser DisableUser
            iam:DeleteAccessKey = RemoveServiceAccount DeleteUser
            """;

    private MinioAdminActions() {}

    /** Even {@code admin:*} grants only the table, so that no Deny lacks its equivalent. */
    static Set<String> allowed(MinioActions actions) {
        return select(row -> names(row).allMatch(actions::covers));
    }

    static Set<String> denied(MinioActions actions) {
        return select(row -> names(row.replaceFirst(" \\+ .*", "")).anyMatch(actions::covers));
    }

    /** Explains each action of the table that an Allow covers, but that grants nothing. */
    static List<String> withoutEffect(MinioActions actions) {
        Map<Boolean, List<List<String>>> rows =
                TABLE.lines()
                        .map(line -> names(line.split(" = ", 2)[1]).toList())
                        .collect(
                                Collectors.partitioningBy(
                                        row -> row.stream().allMatch(actions::covers)));
        List<String> effective =
                rows.getOrDefault(true, List.of()).stream().flatMap(List::stream).toList();
        return rows.getOrDefault(false, List.of()).stream()
                .flatMap(row ->
                        row.stream()
                                .filter(one -> actions.covers(one) && !effective.contains(one))
                                .map(one ->
                                        one
                                                + ": it works only in a statement that allows all of "
                                                + row))
                .toList();
    }

    private static Stream<String> names(String theirs) {
        return Stream.of(theirs.split("[ +]+", -1)).map("admin:"::concat);
    }

    private static Set<String> select(Predicate<String> applies) {
        return TABLE.lines()
                .map(line -> line.split(" = ", 2))
                .filter(row -> applies.test(row[1]))
                .flatMap(row -> Stream.of(row[0].split(" ", -1)))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
