package io.cyxcloud.s3.website.core;

import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.website.core.Website.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Validates and parses WebsiteConfiguration documents. */
public final class WebsiteParser {
    private static final String ROOT = "WebsiteConfiguration";
    private static final int RULES_MAX = 50;
    private static final int MOVED_PERMANENTLY = 301;

    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9._\\-\\[\\]:]{1,255}");
    private static final Pattern REDIRECT_CODE = Pattern.compile("30[12378]");
    private static final Pattern ERROR_CODE = Pattern.compile("[45][0-9]{2}");

    /** Matches text that can go into a URL without encoding. */
    private static final Pattern ADDRESS_PART = Pattern.compile("[!-~]{0,1024}");

    private static final Set<String> REDIRECT_PARTS =
            Set.of(
                    "HostName",
                    "HttpRedirectCode",
                    "Protocol",
                    "ReplaceKeyPrefixWith",
                    "ReplaceKeyWith");

    private WebsiteParser() {}

    /**
     * Validates a request body and returns the normalized document to store.
     *
     * @throws S3Exception MalformedXML, InvalidArgument, InvalidRequest
     */
    public static String check(byte[] document) {
        XmlElement root = XmlElement.parse(document, ROOT);
        var _ = read(root);
        XmlWriter xml = XmlWriter.document(ROOT);
        root.children().forEach(xml::copy);
        return xml.finish();
    }

    /** Parses a document that passed {@link #check}. */
    public static Website parse(byte[] document) {
        return read(XmlElement.parse(document, ROOT));
    }

    private static Website read(XmlElement root) {
        XmlElement redirectAll = root.child("RedirectAllRequestsTo");
        if (redirectAll != null) {
            requireOnlyElements(root, Set.of("RedirectAllRequestsTo"));
            requireOnlyElements(redirectAll, Set.of("HostName", "Protocol"));
            if (redirectAll.child("HostName") == null) {
                throw S3Error.MALFORMED_XML.failure();
            }
            return new Website("", null, List.of(new Rule("", 0, redirect(redirectAll))));
        }
        requireOnlyElements(root, Set.of("IndexDocument", "ErrorDocument", "RoutingRules"));
        XmlElement index = root.child("IndexDocument");
        String suffix = index == null ? null : index.childText("Suffix");
        if (suffix == null || suffix.isBlank() || suffix.contains("/")) {
            throw invalid(
                    "IndexDocument",
                    String.valueOf(suffix),
                    "The IndexDocument Suffix is not well formed");
        }
        XmlElement error = root.child("ErrorDocument");
        String errorKey = error == null ? null : error.childText("Key");
        if (error != null && (errorKey == null || errorKey.isEmpty())) {
            throw S3Error.MALFORMED_XML.failure();
        }
        return new Website(suffix, errorKey, rules(root.child("RoutingRules")));
    }

    private static List<Rule> rules(@Nullable XmlElement listed) {
        List<Rule> rules = new ArrayList<>();
        if (listed == null) {
            return rules;
        }
        requireOnlyElements(listed, Set.of("RoutingRule"));
        if (listed.children().size() > RULES_MAX) {
            throw S3Error.INVALID_REQUEST.failure(
                    "A website can have at most %d routing rules".formatted(RULES_MAX));
        }
        for (XmlElement rule : listed.children()) {
            requireOnlyElements(rule, Set.of("Condition", "Redirect"));
            rules.add(rule(rule.child("Condition"), rule.child("Redirect")));
        }
        return rules;
    }

    private static Rule rule(@Nullable XmlElement condition, @Nullable XmlElement redirect) {
        if (redirect == null || redirect.children().isEmpty()) {
            throw S3Error.MALFORMED_XML.failure();
        }
        requireOnlyElements(redirect, REDIRECT_PARTS);
        if (condition == null) {
            return new Rule("", 0, redirect(redirect));
        }
        requireOnlyElements(condition, Set.of("HttpErrorCodeReturnedEquals", "KeyPrefixEquals"));
        String status = value(condition, "HttpErrorCodeReturnedEquals", ERROR_CODE);
        String prefix = condition.childText("KeyPrefixEquals");
        if (status == null && prefix == null) {
            throw S3Error.MALFORMED_XML.failure();
        }
        return new Rule(
                prefix == null ? "" : prefix,
                status == null ? 0 : Integer.parseInt(status),
                redirect(redirect));
    }

    private static Redirect redirect(XmlElement to) {
        String status = value(to, "HttpRedirectCode", REDIRECT_CODE);
        String start = value(to, "ReplaceKeyPrefixWith", ADDRESS_PART);
        String key = value(to, "ReplaceKeyWith", ADDRESS_PART);
        if (start != null && key != null) {
            throw S3Error.INVALID_REQUEST.failure(
                    "You can only define ReplaceKeyPrefix or ReplaceKey but not both.");
        }
        return new Redirect(
                status == null ? MOVED_PERMANENTLY : Integer.parseInt(status),
                value(to, "Protocol", Pattern.compile("https?")),
                value(to, "HostName", HOST),
                start,
                key);
    }

    private static @Nullable String value(XmlElement parent, String name, Pattern allowed) {
        String text = parent.childText(name);
        if (text != null && !allowed.matcher(text).matches()) {
            throw invalid(name, text, name + " is not valid: " + text);
        }
        return text;
    }

    private static void requireOnlyElements(XmlElement element, Set<String> known) {
        if (!element.children().stream().allMatch(child -> known.contains(child.name()))) {
            throw S3Error.MALFORMED_XML.failure();
        }
    }

    private static S3Exception invalid(String name, String value, String reason) {
        return S3Error.INVALID_ARGUMENT.failure(reason).withArgument(name, value);
    }
}
