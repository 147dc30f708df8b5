package io.cyxcloud.s3.lifecycle.core;

import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleFilter;
import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.events.bucket.LifecycleRule.Expiration;
import io.cyxcloud.events.bucket.LifecycleTransition;
import io.cyxcloud.events.bucket.TransitionMinimum;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.XmlChildren;
import io.cyxcloud.s3.protocol.core.XmlElement;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Parses a LifecycleConfiguration, using S3's error messages. Unknown elements are rejected,
 * because ignoring one could delete objects that it was meant to keep.
 */
public final class LifecycleParser {
    public static final String MINIMUM_HEADER = "x-amz-transition-default-minimum-object-size";
    private static final Set<String> ELEMENTS =
            Set.of(
                    "ID",
                    "Prefix",
                    "Filter",
                    "Status",
                    "Expiration",
                    "Transition",
                    "NoncurrentVersionExpiration",
                    "NoncurrentVersionTransition",
                    "AbortIncompleteMultipartUpload");

    private final Supplier<UUID> ids;

    /**
     * Creates a parser.
     *
     * @param ids generates ids for rules that have none
     */
    public LifecycleParser(Supplier<UUID> ids) {
        this.ids = ids;
    }

    /**
     * Parses a request body.
     *
     * @param minimum the value of {@link #MINIMUM_HEADER}, or null
     * @param dayMs the length of a lifecycle day
     * @throws S3Exception MalformedXML, InvalidArgument, InvalidRequest
     */
    public Lifecycle parse(byte[] document, @Nullable String minimum, long dayMs) {
        XmlElement root = XmlElement.parse(document, "LifecycleConfiguration");
        if (root.children().isEmpty()) {
            throw S3Error.MALFORMED_XML.failure();
        }
        if (root.children().size() > Lifecycle.RULES_MAX) {
            throw S3Error.INVALID_REQUEST.failure(
                    "The number of lifecycle rules must not exceed the allowed limit of 1000"
                            + " rules.");
        }
        List<LifecycleRule> rules = new ArrayList<>();
        Set<String> seenIds = new HashSet<>();
        for (XmlElement element : root.children()) {
            LifecycleRule rule = rule(element);
            TransitionParser.checkSchedule(rule);
            if (!seenIds.add(rule.id())) {
                throw S3Error.INVALID_ARGUMENT
                        .failure("Rule ID must be unique. Found same ID for more than one rule")
                        .withArgument("ID", rule.id());
            }
            rules.add(rule);
        }
        requireUniformFormat(rules);
        return new Lifecycle(rules, minimum(minimum), dayMs);
    }

    private LifecycleRule rule(XmlElement rule) {
        XmlChildren.requireOnly(rule, ELEMENTS);
        boolean ownPrefix = rule.child("Prefix") != null;
        if (!rule.name().equals("Rule") || ownPrefix == (rule.child("Filter") != null)) {
            throw S3Error.MALFORMED_XML.failure();
        }
        LifecycleFilter filter =
                ownPrefix
                        ? LifecycleFilter.ofPrefix(LifecycleFilterParser.prefix(rule))
                        : LifecycleFilterParser.parse(XmlChildren.required(rule, "Filter"));
        List<LifecycleTransition> transitions =
                rule.all(TransitionParser.CURRENT).stream().map(TransitionParser::current).toList();
        List<LifecycleTransition> noncurrentTransitions =
                rule.all(TransitionParser.NONCURRENT).stream()
                        .map(action -> TransitionParser.noncurrent(action, ownPrefix))
                        .toList();
        XmlElement noncurrent = rule.child("NoncurrentVersionExpiration");
        XmlElement abort = rule.child("AbortIncompleteMultipartUpload");
        Expiration expiration = LifecycleActionParser.expiration(rule.child("Expiration"), filter);
        if (expiration == null
                && noncurrent == null
                && abort == null
                && transitions.isEmpty()
                && noncurrentTransitions.isEmpty()) {
            throw S3Error.INVALID_REQUEST.failure(
                    "At least one action needs to be specified in a rule");
        }
        if (abort != null) {
            LifecycleFilterParser.requirePrefixOnly(filter, abort.name());
        }
        if (noncurrent != null && noncurrent.child("NoncurrentDays") == null) {
            throw S3Error.MALFORMED_XML.failure(
                    "NoncurrentVersionExpiration needs NoncurrentDays (mc: --noncurrent-expire-days).");
        }
        return new LifecycleRule(
                id(rule.childText("ID")),
                isEnabled(rule.childText("Status")),
                filter,
                ownPrefix,
                expiration,
                noncurrent == null ? 0 : LifecycleActionParser.days(noncurrent, "NoncurrentDays"),
                noncurrent == null
                        ? 0
                        : LifecycleActionParser.newerNoncurrent(noncurrent, ownPrefix),
                abort == null ? 0 : LifecycleActionParser.days(abort, "DaysAfterInitiation"),
                transitions,
                noncurrentTransitions);
    }

    private String id(@Nullable String given) {
        if (given == null || given.isEmpty()) {
            byte[] random = ids.get().toString().getBytes(StandardCharsets.US_ASCII);
            return Base64.getEncoder().encodeToString(random);
        }
        if (given.length() > LifecycleRule.ID_LENGTH_MAX) {
            throw S3Error.INVALID_ARGUMENT
                    .failure(
                            "ID length should not exceed allowed limit of "
                                    + LifecycleRule.ID_LENGTH_MAX)
                    .withArgument("ID", given);
        }
        return given;
    }

    private static boolean isEnabled(@Nullable String status) {
        return switch (status) {
            case "Enabled" -> true;
            case "Disabled" -> false;
            case null, default -> throw S3Error.MALFORMED_XML.failure();
        };
    }

    /** Requires that all rules use either a top-level Prefix (S3's legacy format) or a Filter. */
    private static void requireUniformFormat(List<LifecycleRule> rules) {
        boolean legacyFormat = rules.getFirst().legacyPrefix();
        if (rules.stream().anyMatch(rule -> rule.legacyPrefix() != legacyFormat)) {
            throw S3Error.INVALID_REQUEST.failure(
                    legacyFormat
                            ? "Filter element can only be used in Lifecycle V2."
                            : "Base level prefix cannot be used in Lifecycle V2, prefixes are only"
                                    + " supported in the Filter.");
        }
        if (legacyFormat) {
            requireDisjointPrefixes(rules);
        }
    }

    private static void requireDisjointPrefixes(List<LifecycleRule> rules) {
        List<String> prefixes =
                rules.stream()
                        .filter(rule -> rule.expiration() != null)
                        .map(rule -> String.valueOf(rule.filter().prefix()))
                        .sorted() // a prefix sorts directly before its extensions
                        .toList();
        for (int i = 1; i < prefixes.size(); i++) {
            if (prefixes.get(i).startsWith(prefixes.get(i - 1))) {
                throw S3Error.INVALID_REQUEST.failure(
                        "Found overlapping prefixes '%s' and '%s' for same action type 'Expiration'"
                                .formatted(prefixes.get(i - 1), prefixes.get(i)));
            }
        }
    }

    /** Returns the header value for a minimum. */
    public static String name(TransitionMinimum minimum) {
        return switch (minimum) {
            case ALL_STORAGE_CLASSES_128K -> "all_storage_classes_128K";
            case VARIES_BY_STORAGE_CLASS -> minimum.name().toLowerCase(Locale.ROOT);
        };
    }

    private static TransitionMinimum minimum(@Nullable String header) {
        for (TransitionMinimum minimum : TransitionMinimum.values()) {
            if (header == null || header.equals(name(minimum))) {
                return minimum; // the first constant is S3's default
            }
        }
        throw S3Error.INVALID_REQUEST.failure(
                "Invalid TransitionDefaultMinimumObjectSize found: " + header);
    }
}
