package io.cyxcloud.admin.events;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.audit.AuditEvent;
import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.RequestOrigin;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An event in the names that people know. Strings that the event does not record are empty. It is
 * derived from the redacted event alone, so it reveals nothing more.
 *
 * @param detail another subject or an outcome, such as the name of a new user
 */
public record EventSummary(String user, String action, String bucket, String key, String detail) {
    public static final Set<String> ACTIVITY_TOPICS =
            Set.of(
                    Topics.OBJECT_EVENTS.baseName(),
                    Topics.BUCKET_EVENTS.baseName(),
                    Topics.AUDIT.baseName());

    private static final Pattern ARN_PREFIX =
            Pattern.compile("^arn:aws:\\w+::\\d+:(user.*/|assumed-role/)?");
    private static final Pattern FEDERATED_PREFIX = Pattern.compile("^federated-user/\\d+/");

    /** Returns whether an event is a change that users see, rather than a step or housekeeping. */
    public static boolean isActivity(Object event) {
        return switch (event) {
            case ObjectEvent.DataRelocated _,
                    ObjectEvent.KeysRewrapped _,
                    ObjectEvent.KeyClaimed _,
                    ObjectEvent.ReplicationRecorded _,
                    ObjectEvent.PartCommitted _,
                    ObjectEvent.UploadCompleted _,
                    BucketEvent.BucketDeletionStarted _,
                    BucketEvent.BucketDeletionCancelled _,
                    BucketEvent.BucketRulesAnnounced _,
                    BucketEvent.JobChanged _,
                    AuditEvent.ChangeStarted _ ->
                    false;
            case ObjectEvent.OfKey change -> !change.origin().equals(RequestOrigin.CLONES);
            default -> !(event instanceof ObjectEvent);
        };
    }

    /** Summarizes an event, whose JSON form is {@code fields}. */
    static EventSummary of(Object event, JsonNode fields) {
        String type = event.getClass().getSimpleName();
        String user = userName(fields.at("/origin/principal").asText());
        return switch (event) {
            case AccessRecord request ->
                    new EventSummary(
                            request.user(),
                            request.operation(),
                            request.bucket(),
                            request.key(),
                            join(
                                    Integer.toString(request.status()),
                                    request.errorCode(),
                                    request.denial()));
            case AuditEvent audit -> ofAudit(audit, parse(fields.path("request").asText()));
            case BucketEvent change ->
                    new EventSummary(user, type, change.name(), "", texts(fields, "setting"));
            default ->
                    new EventSummary(
                            user,
                            type,
                            fields.at("/origin/bucketName").asText(),
                            texts(fields, "key"),
                            texts(fields, "name", "user", "disk"));
        };
    }

    private static EventSummary ofAudit(AuditEvent event, JsonNode request) {
        String outcome =
                switch (event) {
                    case AuditEvent.ChangeStarted _ -> "(started)";
                    case AuditEvent.ChangeDenied _ -> "(denied)";
                    case AuditEvent.ChangeFinished end ->
                            end.status() == 200 ? "" : "(failed: " + end.error() + ")";
                };
        String subject =
                texts(
                        request,
                        "name",
                        "user",
                        "disk",
                        "UserName",
                        "GroupName",
                        "RoleName",
                        "PolicyName");
        return new EventSummary(
                event.call().principal(),
                event.call().operation(),
                texts(request, "bucket"),
                texts(request, "key", "prefix"),
                join(subject, outcome));
    }

    /** Returns the name that the access log and the audit trail have for a principal. */
    private static String userName(String principal) {
        return FEDERATED_PREFIX
                .matcher(ARN_PREFIX.matcher(principal).replaceFirst(""))
                .replaceFirst("oidc:");
    }

    private static JsonNode parse(String request) {
        try {
            return Json.MAPPER.readTree(request);
        } catch (JsonProcessingException _) {
            return Json.MAPPER.missingNode(); // The raw event still shows it.
        }
    }

    private static String texts(JsonNode fields, String... names) {
        return join(
                Stream.of(names).map(name -> fields.path(name).asText("")).toArray(String[]::new));
    }

    private static String join(String... parts) {
        return Stream.of(parts).filter(part -> !part.isEmpty()).collect(Collectors.joining(" "));
    }
}
