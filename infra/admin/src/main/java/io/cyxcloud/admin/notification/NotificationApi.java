package io.cyxcloud.admin.notification;

import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.runtime.json.Secret;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The endpoints for the targets that a bucket's notifications may name. */
public final class NotificationApi {
    static final String SET = "admin:SetNotificationTarget";

    /**
     * A target without its secrets.
     *
     * @param destination a webhook's scheme, host and port, or a topic; null unless the caller may
     *     change targets
     * @param readOnly whether the server's settings or environment define it
     */
    public record Target(String name, String arn, @Nullable String destination, boolean readOnly) {}

    public record Targets(List<Target> targets) {}

    /**
     * The address is {@code http://HOST/PATH}, {@code https://HOST/PATH} or {@code kafka:TOPIC}.
     */
    public record PutTarget(
            String name,
            @Secret String address,
            @Secret @Nullable String authToken,
            boolean dryRun) {}

    /** Whether the target was added or replaced, or in a dry run would be. */
    public record TargetChange(boolean changed) {}

    public record NamedTarget(String name) {}

    public static final Endpoint<None, Targets> LIST =
            Endpoint.get(
                            "listNotificationTargets",
                            "/notification-targets",
                            "admin:ListNotificationTargets",
                            None.class,
                            Targets.class,
                            "List the notification targets, without their secrets.")
                    .with(Endpoint.Access.OWN);

    public static final Endpoint<PutTarget, TargetChange> PUT =
            Endpoint.post(
                    "putNotificationTarget",
                    "/notification-targets/put",
                    SET,
                    PutTarget.class,
                    TargetChange.class,
                    "Add or replace a notification target. It receives the events of all buckets that name it.");

    public static final Endpoint<NamedTarget, None> DELETE =
            Endpoint.post(
                    "deleteNotificationTarget",
                    "/notification-targets/delete",
                    SET,
                    NamedTarget.class,
                    None.class,
                    "Remove a notification target. Buckets keep their rules.");

    public static final Endpoint<NamedTarget, None> TEST =
            Endpoint.post(
                    "testNotificationTarget",
                    "/notification-targets/test",
                    SET,
                    NamedTarget.class,
                    None.class,
                    "Send an s3:TestEvent to a notification target. Fails unless the target accepts it.");

    private NotificationApi() {}
}
