package io.cyxcloud.admin.identity;

import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.events.identity.EntityKind;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The endpoints for managed, built-in and inline policies. */
public final class PolicyApi {
    /**
     * A managed or built-in policy. {@code source} is the MinIO policy that it was translated from,
     * or empty. It and {@code document} are null unless the caller may perform
     * iam:GetPolicyVersion.
     */
    public record Policy(
            String name,
            String description,
            boolean builtIn,
            int attachmentCount,
            @Nullable String document,
            @Nullable String source) {}

    public record PolicyList(List<Policy> policies) {}

    public record NewPolicy(
            String name, @Nullable String description, String document, @Nullable String source) {}

    public record PolicyChange(String name, String document, @Nullable String source) {}

    /** A policy of a user, group or role. {@code document} is null for an attached one. */
    public record HeldPolicy(String policy, boolean managed, @Nullable String document) {}

    public record HeldPolicies(List<HeldPolicy> policies) {}

    /** Selects a policy of the user, group or role with this name. */
    public record Binding(String name, String policy) {}

    public record Inline(String name, String policy, String document) {}

    /** A bucket policy if {@code bucket} is given, otherwise an identity policy. */
    public record Draft(String document, @Nullable String bucket) {}

    /** {@code problem} is null for a valid policy. */
    public record Validation(@Nullable String problem) {}

    public record TemplateQuery(boolean bucketPolicy, @Nullable String bucket) {}

    public record PolicyTemplate(String title, String document) {}

    public record TemplateList(List<PolicyTemplate> templates) {}

    /** An S3 action such as s3:GetObject. Without {@code name}, the request is anonymous. */
    public record AccessQuery(
            @Nullable String name, String action, String bucket, @Nullable String key) {}

    public record AccessResult(boolean allowed, String reason) {}

    /** The endpoints for the policies of users, of groups or of roles. */
    public record Holder(
            Endpoint<UserApi.Name, HeldPolicies> list,
            Endpoint<Inline, None> put,
            Endpoint<Binding, None> delete,
            Endpoint<Binding, None> attach,
            Endpoint<Binding, None> detach) {}

    public static final Endpoint<None, PolicyList> LIST =
            Endpoint.get(
                            "listPolicies",
                            "/policies",
                            "iam:ListPolicies",
                            None.class,
                            PolicyList.class,
                            "List the managed and built-in policies.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<NewPolicy, None> CREATE =
            Endpoint.post(
                            "createPolicy",
                            "/policies/create",
                            "iam:CreatePolicy",
                            NewPolicy.class,
                            None.class,
                            "Create a managed policy.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<PolicyChange, None> UPDATE =
            Endpoint.post(
                            "updatePolicy",
                            "/policies/update",
                            "iam:CreatePolicyVersion",
                            PolicyChange.class,
                            None.class,
                            "Replace the document of a managed policy.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<UserApi.Name, None> DELETE =
            Endpoint.post(
                            "deletePolicy",
                            "/policies/delete",
                            "iam:DeletePolicy",
                            UserApi.Name.class,
                            None.class,
                            "Delete a managed policy that is not attached.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<Draft, Validation> VALIDATE =
            Endpoint.post(
                            "validatePolicy",
                            "/policies/validate",
                            "admin:ValidatePolicy",
                            Draft.class,
                            Validation.class,
                            "Validate a policy without storing it.")
                    .with(Endpoint.Access.OWN);
    public static final Endpoint<TemplateQuery, TemplateList> TEMPLATES =
            Endpoint.get(
                            "listPolicyTemplates",
                            "/policies/templates",
                            "admin:ListPolicyTemplates",
                            TemplateQuery.class,
                            TemplateList.class,
                            "List example policies.")
                    .with(Endpoint.Access.OWN);
    public static final Endpoint<AccessQuery, AccessResult> CHECK =
            Endpoint.get(
                            "checkAccess",
                            "/policies/check",
                            "iam:SimulatePrincipalPolicy",
                            AccessQuery.class,
                            AccessResult.class,
                            "Evaluate the stored policies for a user and an S3 action.")
                    .with(Endpoint.Access.RESOURCE);

    private PolicyApi() {}

    /** Returns the endpoints for users, groups or roles. */
    public static Holder of(EntityKind kind) {
        String noun = kind.name().toLowerCase(Locale.ROOT);
        String title = title(kind);
        String path = "/" + noun + "s/policies";
        return new Holder(
                Endpoint.get(
                                "list" + title + "Policies",
                                path,
                                "iam:List" + title + "Policies",
                                UserApi.Name.class,
                                HeldPolicies.class,
                                "List the inline and attached policies of a " + noun + ".")
                        .with(Endpoint.Access.RESOURCE),
                change(kind, "Put", Inline.class, "Add or replace an inline policy of a "),
                change(kind, "Delete", Binding.class, "Delete an inline policy of a "),
                change(kind, "Attach", Binding.class, "Attach a managed or built-in policy to a "),
                change(kind, "Detach", Binding.class, "Detach a policy from a "));
    }

    /** Returns the kind as IAM's action names spell it. */
    static String title(EntityKind kind) {
        return kind.name().charAt(0) + kind.name().substring(1).toLowerCase(Locale.ROOT);
    }

    private static <Q extends Record> Endpoint<Q, None> change(
            EntityKind kind, String verb, Class<Q> request, String summary) {
        String noun = kind.name().toLowerCase(Locale.ROOT);
        String step = verb.toLowerCase(Locale.ROOT);
        String subject = title(kind) + "Policy";
        return Endpoint.post(
                        step + subject,
                        "/" + noun + "s/policies/" + step,
                        "iam:" + verb + subject,
                        request,
                        None.class,
                        summary + noun + ".")
                .with(Endpoint.Access.RESOURCE);
    }
}
