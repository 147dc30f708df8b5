package io.cyxcloud.s3.notification.core;

import io.cyxcloud.events.notification.BucketNotifications;
import io.cyxcloud.events.notification.EventType;
import io.cyxcloud.events.notification.NotificationRule;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.XmlElement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses a NotificationConfiguration. A target is identified by a topic or queue ARN whose last
 * component is the name that the operator configured. The ARN's partition, region and account are
 * ignored. MinIO's ARNs have the name before the last component.
 */
public final class NotificationParser {
    static final String EVENT_PREFIX = "s3:";
    private static final int ID_LENGTH_MAX = 255;
    private static final int FILTER_LENGTH_MAX = 1_024;
    private static final Pattern ARN = Pattern.compile("arn:[^:]+:(sns|sqs):[^:]*:[^:]*:[^:]+");

    private final Predicate<String> targets;
    private final Supplier<UUID> ids;

    /**
     * Creates a parser.
     *
     * @param targets whether a target of a name exists
     * @param ids generates ids for rules that have none
     */
    public NotificationParser(Predicate<String> targets, Supplier<UUID> ids) {
        this.targets = targets;
        this.ids = ids;
    }

    /**
     * Parses a request body. An empty result disables notifications for the bucket.
     *
     * @throws S3Exception MalformedXML, InvalidArgument; NotImplemented for Lambda functions and
     *     EventBridge
     */
    public List<NotificationRule> parse(byte[] document) {
        XmlElement root = XmlElement.parse(document, "NotificationConfiguration");
        if (root.children().size() > BucketNotifications.RULES_MAX) {
            throw S3Error.INVALID_ARGUMENT
                    .failure(
                            "A bucket can have at most %d notification configurations"
                                    .formatted(BucketNotifications.RULES_MAX))
                    .with("ArgumentName", root.name());
        }
        List<NotificationRule> rules = new ArrayList<>();
        for (XmlElement configuration : root.children()) {
            NotificationRule rule =
                    switch (configuration.name()) {
                        case "TopicConfiguration" -> rule(configuration, "Topic", "sns");
                        case "QueueConfiguration" -> rule(configuration, "Queue", "sqs");
                        case "CloudFunctionConfiguration", "EventBridgeConfiguration" ->
                                throw S3Error.NOT_IMPLEMENTED.failure(
                                        "Only topics and queues are supported as notification"
                                                + " destinations");
                        default -> throw S3Error.MALFORMED_XML.failure();
                    };
            requireNoConflict(rule, rules);
            rules.add(rule);
        }
        return rules;
    }

    private NotificationRule rule(XmlElement configuration, String element, String service) {
        for (XmlElement child : configuration.children()) {
            if (!Set.of("Id", element, "Event", "Filter").contains(child.name())) {
                throw S3Error.MALFORMED_XML.failure();
            }
        }
        List<EventType> events =
                configuration.all("Event").stream().map(event -> event(event.text())).toList();
        if (events.isEmpty()) {
            throw S3Error.MALFORMED_XML.failure();
        }
        XmlElement filter = configuration.child("Filter");
        XmlElement names = filter == null ? null : filter.child("S3Key");
        var rule =
                new NotificationRule(
                        id(configuration.childText("Id")),
                        arn(configuration.childText(element), service),
                        events,
                        filter(names, "prefix"),
                        filter(names, "suffix"));
        if (!targets.test(rule.target())) {
            throw S3Error.INVALID_ARGUMENT
                    .failure("Unable to validate the following destination configurations")
                    .with("ArgumentName", rule.arn())
                    .with("ArgumentValue", "The destination does not exist");
        }
        return checkEvents(rule, EventType::isOfBucket);
    }

    /**
     * Parses the filters of a request that listens.
     *
     * @throws S3Exception InvalidArgument
     */
    public static NotificationRule listenerRule(Query query) {
        List<EventType> events =
                query.parameters().stream()
                        .filter(parameter -> parameter.name().equals("events"))
                        .map(parameter -> event(parameter.value()))
                        .distinct()
                        .toList();
        return checkEvents(
                new NotificationRule(
                        "Config",
                        "arn:minio:sqs::listener:webhook",
                        events,
                        query.first("prefix"),
                        query.first("suffix")),
                event ->
                        EventType.MULTIPART_UPLOAD.covers(event)
                                || EventType.OBJECT_ANNOTATION.covers(event));
    }

    /** MinIO's clients add reads to their events by default. A rule only for reads is rejected. */
    private static NotificationRule checkEvents(
            NotificationRule rule, Predicate<EventType> isUnsupported) {
        boolean mayNameReads =
                rule.isMinio()
                        && !rule.events().stream().allMatch(EventType.OBJECT_ACCESSED::equals);
        for (EventType event : rule.events()) {
            if (event == EventType.OBJECT_ACCESSED ? !mayNameReads : isUnsupported.test(event)) {
                throw unsupported(EVENT_PREFIX + event.text());
            }
        }
        return rule;
    }

    private String id(@Nullable String given) {
        if (given == null || given.isEmpty()) {
            return ids.get().toString();
        }
        if (given.length() > ID_LENGTH_MAX) {
            throw S3Error.INVALID_ARGUMENT
                    .failure("ID length should not exceed allowed limit of " + ID_LENGTH_MAX)
                    .withArgument("Id", given);
        }
        return given;
    }

    private String arn(@Nullable String given, String service) {
        if (given == null) {
            throw S3Error.MALFORMED_XML.failure();
        }
        Matcher arn = ARN.matcher(given);
        if (!arn.matches() || !arn.group(1).equals(service)) {
            throw S3Error.INVALID_ARGUMENT
                    .failure("The ARN could not be parsed")
                    .withArgument(service.equals("sns") ? "Topic" : "Queue", given);
        }
        return given;
    }

    private static EventType event(String text) {
        String name = text.startsWith(EVENT_PREFIX) ? text.substring(EVENT_PREFIX.length()) : "";
        return EventType.of(name).orElseThrow(() -> unsupported(text));
    }

    private static S3Exception unsupported(String event) {
        return S3Error.INVALID_ARGUMENT
                .failure("The event is not supported for notifications")
                .withArgument("Event", event);
    }

    /** Returns the value of the named filter rule, or null if there is none. */
    private static @Nullable String filter(@Nullable XmlElement names, String requested) {
        String found = null;
        for (XmlElement rule : names == null ? List.<XmlElement>of() : names.children()) {
            String name = rule.childText("Name");
            String value = rule.childText("Value");
            if (!rule.name().equals("FilterRule") || name == null || value == null) {
                throw S3Error.MALFORMED_XML.failure();
            }
            if (!name.equalsIgnoreCase("prefix") && !name.equalsIgnoreCase("suffix")) {
                throw S3Error.INVALID_ARGUMENT
                        .failure("filter rule name must be either prefix or suffix")
                        .withArgument("FilterRule.Name", name);
            }
            if (value.length() > FILTER_LENGTH_MAX) {
                throw S3Error.INVALID_ARGUMENT
                        .failure(
                                "filter rule value cannot exceed "
                                        + FILTER_LENGTH_MAX
                                        + " characters")
                        .withArgument("FilterRule.Value", value);
            }
            if (name.equalsIgnoreCase(requested)) {
                if (found != null) {
                    throw S3Error.INVALID_ARGUMENT
                            .failure(
                                    "Cannot specify more than one %s rule in a filter."
                                            .formatted(requested))
                            .withArgument("FilterRule.Name", name);
                }
                found = value;
            }
        }
        return found;
    }

    private static void requireNoConflict(NotificationRule rule, List<NotificationRule> others) {
        for (NotificationRule other : others) {
            if (other.id().equals(rule.id())) {
                throw S3Error.INVALID_ARGUMENT
                        .failure("Same ID used for multiple configurations. IDs must be unique")
                        .withArgument("Id", rule.id());
            }
            if (rule.isMinio()
                    && rule.equals(
                            new NotificationRule(
                                    rule.id(),
                                    other.arn(),
                                    other.events(),
                                    other.prefix(),
                                    other.suffix()))) {
                // "mc event add --ignore-existing" recognizes a duplicate by this text.
                throw S3Error.INVALID_ARGUMENT
                        .failure(
                                "An object key name filtering rule defined with overlapping prefixes, overlapping suffixes, or"
                                        + " overlapping combinations of prefixes and suffixes for the same event types.")
                        .with("ArgumentName", "Event");
            }
            if (!rule.isMinio() && !other.isMinio() && other.overlaps(rule)) {
                throw S3Error.INVALID_ARGUMENT
                        .failure(
                                "Configurations overlap. Configurations on the same bucket cannot share a"
                                        + " common event type.")
                        .with("ArgumentName", "Event");
            }
        }
    }
}
