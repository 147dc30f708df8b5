package io.cyxcloud.s3.iam;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityLabels;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityCommand.ChangeLabels;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Implements the IAM actions on tags, and gives new entities their path and tags. */
final class IamLabels {
    static final String TAG_KEY = "Tags.member.N.Key";
    static final String TAG_VALUE = "Tags.member.N.Value";

    private IamLabels() {}

    static void addTo(IamOperations operations) {
        add(
                operations,
                "User",
                "UserName",
                call -> Entity.user(call.user(call.form().required("UserName")).name()));
        add(
                operations,
                "Role",
                "RoleName",
                call -> call.entity(Entity.role(call.form().required("RoleName"))).entity());
        add(operations, "Policy", "PolicyArn", call -> call.entity(call.policy()).entity());
    }

    /** Adds the actions for one kind. {@code target} authorizes the action and finds the entity. */
    private static void add(
            IamOperations operations, String kind, String name, Function<IamCall, Entity> target) {
        operations.add(
                "Tag" + kind,
                (call, _) -> change(call, target.apply(call), null, call.form().tags(), List.of()),
                name,
                TAG_KEY,
                TAG_VALUE);
        operations.add(
                "Untag" + kind,
                (call, _) ->
                        change(
                                call,
                                target.apply(call),
                                null,
                                Map.of(),
                                call.form().list("TagKeys")),
                name,
                "TagKeys.member.N");
        operations.add(
                "List" + kind + "Tags",
                (call, out) ->
                        IamXml.page(
                                out,
                                "Tags",
                                call.form()
                                        .page(
                                                IamXml.sortedTags(call.labels(target.apply(call))),
                                                Map.Entry::getKey),
                                IamXml::tag),
                name,
                "Marker",
                "MaxItems");
    }

    /** Returns the labels of the entity to create. Rejects invalid ones before it exists. */
    static EntityLabels requested(IamCall call) {
        String path = Objects.requireNonNullElse(call.form().first("Path"), "/");
        EntityLabels labels = new EntityLabels(path, call.form().tags(), false);
        requireCharacters(labels.tags());
        Optional<String> problem = labels.problem();
        if (problem.isPresent()) {
            throw IamError.INVALID_INPUT.failure(problem.get());
        }
        if (labels.tags().size() > EntityLabels.TAGS_MAX) {
            throw IamError.LIMIT_EXCEEDED.failure(
                    "There can be at most %d tags.".formatted(EntityLabels.TAGS_MAX));
        }
        return labels;
    }

    /** Authorizes the creation of an entity. As in IAM, tags also need the tagging action. */
    static void requireCreate(IamCall call, EntityRow row) {
        call.require(call.arn(row));
        if (!row.labels().tags().isEmpty()) {
            call.require("Tag" + IamAttachments.text(row.entity().kind()), call.arn(row));
        }
    }

    /** Stores the labels of an entity that was just created. */
    static void initialize(IamCall call, EntityRow row) {
        if (!row.labels().equals(EntityLabels.NONE)) {
            change(call, row.entity(), row.labels().path(), row.labels().tags(), List.of());
        }
    }

    static void change(
            IamCall call,
            Entity entity,
            @Nullable String path,
            Map<String, String> set,
            List<String> remove) {
        requireCharacters(set);
        var _ =
                call.execute(
                        new ChangeLabels(
                                call.commandId(), entity, path, set, remove, call.nowMs(), null));
    }

    /** Completes {@link EntityLabels#problem}. */
    private static void requireCharacters(Map<String, String> tags) {
        tags.forEach((key, value) -> {
            if (!(key + value).matches("[\\p{ASCII}\\p{L}\\p{Z}\\p{N}]*")) {
                throw IamError.INVALID_INPUT.failure(
                        "A tag may have only letters, digits, spaces or any of _.:/=+-@.");
            }
        });
    }
}
