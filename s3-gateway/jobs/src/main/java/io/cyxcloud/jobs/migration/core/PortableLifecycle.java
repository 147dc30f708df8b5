package io.cyxcloud.jobs.migration.core;

import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.s3.lifecycle.core.LifecycleParser;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of another store's lifecycle configuration that S3 can express. It never deletes a
 * version that the original would keep, or earlier than the original would. An unknown element may
 * be a restriction, so the action or the rule that contains it is left out with it.
 *
 * @param document null if no rule remains
 * @param losses a sentence for each thing that is left out or weakened
 */
public record PortableLifecycle(@Nullable String document, List<String> losses) {
    private static final String ROOT = "LifecycleConfiguration";
    private static final String NONCURRENT = "NoncurrentVersionExpiration";

    /** S3's actions and their elements. */
    private static final Map<String, Set<String>> ACTIONS =
            Map.of(
                    "Expiration",
                    Set.of("Date", "Days", "ExpiredObjectDeleteMarker"),
                    NONCURRENT,
                    Set.of("NoncurrentDays", "NewerNoncurrentVersions"),
                    "AbortIncompleteMultipartUpload",
                    Set.of("DaysAfterInitiation"),
                    "Transition",
                    Set.of("Date", "Days", "StorageClass"),
                    "NoncurrentVersionTransition",
                    Set.of("NoncurrentDays", "NewerNoncurrentVersions", "StorageClass"));

    /** MinIO's own actions. They only delete more, so a rule is safe without them. */
    private static final Set<String> MINIO_ACTIONS =
            Set.of("DelMarkerExpiration", "AllVersionsExpiration");

    private static final Set<String> SCOPE = Set.of("ID", "Status", "Prefix", "Filter");

    /** Translates a configuration. One that needs no change keeps its text. */
    public static PortableLifecycle of(XmlElement configuration, String text) {
        List<String> losses = new ArrayList<>();
        List<XmlElement> rules = new ArrayList<>();
        for (XmlElement child : configuration.children()) {
            if (child.name().equals("Rule")) {
                String name = "rule " + Objects.toString(child.childText("ID"), "without an id");
                rule(child, loss -> losses.add(name + ": " + loss)).ifPresent(rules::add);
            } else if (!child.name().equals("ExpiryUpdatedAt")) { // MinIO's time of the last edit
                return new PortableLifecycle(
                        null, List.of("no rule is copied, because of the element " + child.name()));
            }
        }
        if (rules.isEmpty()) {
            return new PortableLifecycle(null, losses);
        }
        return new PortableLifecycle(
                losses.isEmpty() && rejection(text).isEmpty() ? text : document(rules), losses);
    }

    /** Keeps each action that is valid together with those before it. Expirations come first. */
    private static Optional<XmlElement> rule(XmlElement rule, Consumer<String> onLoss) {
        List<XmlElement> kept = new ArrayList<>(rule.all("ID"));
        kept.addAll(rule.all("Status"));
        kept.add(filter(rule));
        int scopeCount = kept.size();
        List<XmlElement> actions =
                rule.children().stream()
                        .filter(child -> !SCOPE.contains(child.name()))
                        .sorted(Comparator.comparing(child -> child.name().endsWith("Transition")))
                        .toList();
        for (XmlElement action : actions) {
            if (!ACTIONS.containsKey(action.name()) && !MINIO_ACTIONS.contains(action.name())) {
                onLoss.accept("it is not copied, because of the element " + action.name());
                return Optional.empty();
            }
        }
        for (XmlElement original : actions) {
            XmlElement action = withoutExtensions(original, onLoss);
            kept.add(action);
            Optional<String> rejection =
                    unknownElement(action)
                            .map(name -> "S3 has no " + name)
                            .or(() -> rejection(document(List.of(parent("Rule", kept)))));
            if (rejection.isPresent()) {
                kept.removeLast();
                onLoss.accept(describe(original) + " is not copied: " + rejection.get());
            }
        }
        return kept.size() == scopeCount ? Optional.empty() : Optional.of(parent("Rule", kept));
    }

    /** MinIO allows a rule without a Filter, both forms of a prefix, and an And of one. */
    private static XmlElement filter(XmlElement rule) {
        List<XmlElement> conditions =
                Stream.concat(
                                rule.all("Prefix").stream(),
                                rule.all("Filter").stream().flatMap(one -> one.children().stream()))
                        .flatMap(one ->
                                one.name().equals("And") ? one.children().stream() : Stream.of(one))
                        .filter(one -> !one.name().equals("Prefix") || !one.text().isEmpty())
                        .toList();
        return parent(
                "Filter", conditions.size() > 1 ? List.of(parent("And", conditions)) : conditions);
    }

    private static XmlElement withoutExtensions(XmlElement action, Consumer<String> onLoss) {
        List<XmlElement> elements = new ArrayList<>();
        for (XmlElement element : action.children()) {
            boolean isOff = element.text().strip().equals("false");
            if (element.name().equals("ExpiredObjectAllVersions")) {
                if (!isOff) {
                    onLoss.accept(
                            "ExpiredObjectAllVersions is not copied; only the current version expires");
                }
            } else if (!(isOff
                    && element.name().equals("ExpiredObjectDeleteMarker")
                    && action.children().size() > 1)) { // S3 allows it only by itself.
                elements.add(element);
            }
        }
        if (action.name().equals(NONCURRENT)
                && action.child("NoncurrentDays") == null
                && action.child("NewerNoncurrentVersions") != null) {
            onLoss.accept("NewerNoncurrentVersions needs NoncurrentDays here, which is set to 1");
            elements.addFirst(new XmlElement("NoncurrentDays", "1", List.of()));
        }
        return parent(action.name(), elements);
    }

    private static Optional<String> unknownElement(XmlElement action) {
        Set<String> known = ACTIONS.get(action.name());
        return known == null
                ? Optional.of(action.name())
                : action.children().stream()
                        .map(XmlElement::name)
                        .filter(name -> !known.contains(name))
                        .findFirst();
    }

    private static Optional<String> rejection(String document) {
        AtomicLong ids = new AtomicLong();
        try {
            var _ =
                    new LifecycleParser(() -> new UUID(0, ids.incrementAndGet()))
                            .parse(
                                    document.getBytes(StandardCharsets.UTF_8),
                                    null,
                                    Lifecycle.DAY_MS);
            return Optional.empty();
        } catch (S3Exception e) {
            return Optional.of(
                    e.error() == S3Error.MALFORMED_XML
                            ? "S3 does not allow these values, or this rule's filter"
                            : e.text());
        }
    }

    private static String describe(XmlElement action) {
        return action.name()
                + action.children().stream().map(one -> one.name() + "=" + one.text()).toList();
    }

    private static XmlElement parent(String name, List<XmlElement> children) {
        return new XmlElement(name, "", children);
    }

    private static String document(List<XmlElement> rules) {
        XmlWriter xml = XmlWriter.document(ROOT);
        rules.forEach(xml::copy);
        return xml.finish();
    }
}
