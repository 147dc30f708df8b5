package io.cyxcloud.s3.post.core;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The signed policy that restricts the contents of a POST Object form.
 *
 * @param expiresMs the last time at which the policy is valid, in Unix ms
 * @param sizes the allowed file size
 * @see <a
 *     href="https://docs.aws.amazon.com/AmazonS3/latest/API/sigv4-HTTPPOSTConstructPolicy.html">POST
 *     policy</a>
 */
public record PostPolicy(long expiresMs, List<Condition> conditions, SizeRange sizes) {
    /** S3's size limit for a single upload, by POST or PutObject. */
    private static final long FILE_BYTES_MAX = 5L << 30;

    /** A range of sizes in bytes. Both bounds are inclusive. */
    public record SizeRange(long min, long max) {
        public static final SizeRange ANY = new SizeRange(0, FILE_BYTES_MAX);

        private SizeRange and(SizeRange other) {
            long highestMin = Math.max(min, other.min);
            long lowestMax = Math.min(max, other.max);
            return new SizeRange(highestMin, lowestMax);
        }
    }

    /**
     * A constraint on one form field.
     *
     * @param field the field name in lower case
     * @param prefix true for a prefix match, false for an exact match
     */
    public record Condition(String field, boolean prefix, String value) {
        boolean matches(@Nullable String actual) {
            return prefix ? (actual == null ? "" : actual).startsWith(value) : value.equals(actual);
        }

        String text() {
            return "[\"%s\", \"$%s\", \"%s\"]"
                    .formatted(prefix ? "starts-with" : "eq", field, value);
        }
    }

    /** Fields that need no condition: the policy, its signature and the file. */
    private static final Set<String> EXEMPT_FIELDS =
            Set.of("policy", "x-amz-signature", "signature", "awsaccesskeyid", "file");

    /**
     * Prefixes of fields that need no condition: ignored fields, and checksums, which can only
     * cause a corrupt file to be rejected.
     */
    private static final List<String> EXEMPT_PREFIXES = List.of("x-ignore-", "x-amz-checksum-");

    public PostPolicy {
        conditions = List.copyOf(conditions);
    }

    /**
     * Parses a policy.
     *
     * @param base64 the value of the form's policy field
     * @throws S3Exception InvalidPolicyDocument
     */
    public static PostPolicy parse(String base64) {
        JsonNode root;
        try {
            root = Json.STRICT.readTree(Base64.getMimeDecoder().decode(base64));
        } catch (IOException | IllegalArgumentException e) {
            throw invalid("Invalid JSON.");
        }
        if (root == null || !root.isObject()) {
            throw invalid("Invalid JSON.");
        }
        return new Reader().read(root);
    }

    /**
     * Checks a form against this policy.
     *
     * @param bucket the bucket that the form was posted to
     * @throws S3Exception AccessDenied
     */
    public void check(PostFields fields, String bucket, long nowMs) {
        if (nowMs > expiresMs) {
            throw accessDenied("Policy expired.");
        }
        Map<String, String> actual = new TreeMap<>(fields.all());
        actual.put("bucket", bucket);
        Set<String> covered = new HashSet<>(EXEMPT_FIELDS);
        for (Condition condition : conditions) {
            if (!condition.matches(actual.get(condition.field()))) {
                throw accessDenied("Policy Condition failed: " + condition.text());
            }
            covered.add(condition.field());
        }
        for (String name : actual.keySet()) {
            if (!covered.contains(name) && EXEMPT_PREFIXES.stream().noneMatch(name::startsWith)) {
                throw accessDenied("Extra input fields: " + name);
            }
        }
    }

    private static S3Exception accessDenied(String reason) {
        // The details can quote a token or user metadata, which must not be logged.
        return S3Error.ACCESS_DENIED
                .failure("Invalid according to Policy: " + reason)
                .because("The form violates its POST policy: " + reason.split(":", 2)[0]);
    }

    private static S3Exception invalid(String reason) {
        return S3Error.INVALID_POLICY_DOCUMENT.failure("Invalid Policy: " + reason);
    }

    private static final class Reader {
        private final List<Condition> conditions = new ArrayList<>();
        private SizeRange sizes = SizeRange.ANY;

        PostPolicy read(JsonNode root) {
            JsonNode expiration = root.get("expiration");
            if (expiration == null || !expiration.isTextual()) {
                throw invalid("Policy missing expiration.");
            }
            JsonNode list = root.get("conditions");
            if (list == null || !list.isArray()) {
                throw invalid("Policy missing conditions.");
            }
            list.forEach(this::add);
            return new PostPolicy(expires(expiration.textValue()), conditions, sizes);
        }

        private static long expires(String text) {
            try {
                return IsoTime.parse(text);
            } catch (S3Exception e) {
                throw invalid("Invalid 'expiration' value: '" + text + "'");
            }
        }

        private void add(JsonNode condition) {
            if (condition.isObject() && condition.size() == 1) {
                Map.Entry<String, JsonNode> only = condition.properties().iterator().next();
                conditions.add(new Condition(lower(only.getKey()), false, text(only.getValue())));
                return;
            }
            if (!condition.isArray() || condition.size() != 3) {
                throw invalid("Invalid Condition: " + condition);
            }
            String operator = lower(text(condition.get(0)));
            switch (operator) {
                case "eq", "starts-with" -> {
                    String field = text(condition.get(1));
                    if (!field.startsWith("$")) {
                        throw invalid("Invalid Condition: " + condition);
                    }
                    conditions.add(
                            new Condition(
                                    lower(field.substring(1)),
                                    operator.equals("starts-with"),
                                    text(condition.get(2))));
                }
                case "content-length-range" ->
                        sizes =
                                sizes.and(
                                        new SizeRange(
                                                bytes(condition.get(1)), bytes(condition.get(2))));
                default -> throw invalid("Unknown condition operation: " + operator);
            }
        }

        private static String text(JsonNode node) {
            if (!node.isTextual()) {
                throw invalid("Invalid Simple-Condition: value must be a string.");
            }
            return node.textValue();
        }

        private static long bytes(JsonNode node) {
            long value = -1;
            if (node.isIntegralNumber() && node.canConvertToLong()) {
                value = node.longValue();
            } else if (node.isTextual()) {
                try {
                    value = Long.parseLong(node.textValue());
                } catch (NumberFormatException e) {
                    throw invalid("Invalid content-length-range: " + node);
                }
            }
            if (value < 0) {
                throw invalid("Invalid content-length-range: " + node);
            }
            return value;
        }

        private static String lower(String text) {
            return text.toLowerCase(Locale.ROOT);
        }
    }
}
