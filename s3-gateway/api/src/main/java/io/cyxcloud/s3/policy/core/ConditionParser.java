package io.cyxcloud.s3.policy.core;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.s3.policy.core.Condition.Expected;
import io.cyxcloud.s3.policy.core.Condition.Quantifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the Condition element of a statement. */
final class ConditionParser {
    private static final Pattern OPERATOR =
            Pattern.compile(
                    "(?:(ForAllValues:)|(ForAnyValue:))?([a-z]+?)(IfExists)?",
                    Pattern.CASE_INSENSITIVE);

    /** Limits condition values, because matching takes O(pattern * value) time. */
    private static final int VALUE_CHARS_MAX = 1_024;

    private ConditionParser() {}

    /**
     * Returns the statement's conditions, which may be none.
     *
     * @param templates parses a value as the policy's version defines
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedPolicy
     */
    static List<Condition> parse(JsonNode statement, Function<String, Template> templates) {
        JsonNode node = statement.get("Condition");
        List<Condition> conditions = new ArrayList<>();
        if (node != null) {
            PolicyJson.requireObject(node, null, "Condition");
            for (Map.Entry<String, JsonNode> block : node.properties()) {
                conditions.addAll(block(block.getKey(), block.getValue(), templates));
            }
        }
        return conditions;
    }

    private static List<Condition> block(
            String type, JsonNode keys, Function<String, Template> templates) {
        Matcher parts = OPERATOR.matcher(type);
        ConditionOperator operator = parts.matches() ? ConditionOperator.of(parts.group(3)) : null;
        if (operator == null || (parts.group(4) != null && operator == ConditionOperator.NULL)) {
            throw PolicyJson.malformed("Invalid Condition type : " + type);
        }
        Quantifier quantifier =
                parts.group(1) != null
                        ? Quantifier.FOR_ALL_VALUES
                        : parts.group(2) != null ? Quantifier.FOR_ANY_VALUE : Quantifier.NONE;
        PolicyJson.requireObject(keys, null, "Condition");
        List<Condition> conditions = new ArrayList<>();
        for (Map.Entry<String, JsonNode> entry : keys.properties()) {
            String name = entry.getKey();
            ConditionKey key = ConditionKey.of(name);
            if (key == null) {
                throw PolicyJson.malformed("Policy has an invalid condition key: " + name);
            }
            List<Expected> expected =
                    PolicyJson.texts(entry.getValue(), name).stream()
                            .map(value -> expected(operator, name, value, templates))
                            .toList();
            conditions.add(
                    new Condition(
                            quantifier,
                            operator,
                            parts.group(4) != null,
                            key,
                            key.tag(name),
                            expected));
        }
        return conditions;
    }

    private static Expected expected(
            ConditionOperator operator,
            String name,
            String value,
            Function<String, Template> templates) {
        if (value.length() > VALUE_CHARS_MAX) {
            throw PolicyJson.malformed(
                    "Condition " + name + " has more than " + VALUE_CHARS_MAX + " characters");
        }
        Template template =
                operator.acceptsVariables() ? templates.apply(value) : Template.plain(value);
        if (!template.isFixed()) {
            return new Expected(template, null);
        }
        ConditionOperator.ValueTest test = operator.test(template.widest());
        if (test == null) {
            throw PolicyJson.malformed("Invalid value of condition " + name + ": " + value);
        }
        return new Expected(template, test);
    }
}
