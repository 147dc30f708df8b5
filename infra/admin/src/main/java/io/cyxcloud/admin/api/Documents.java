package io.cyxcloud.admin.api;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.runtime.json.Secret;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.UriCodec;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts between the records of the admin API and their JSON and query forms. */
public final class Documents {
    /** A fraction or a null must not become another number. */
    private static final ObjectReader REQUESTS =
            Json.STRICT
                    .without(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                    .with(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS);

    /** A newer server may send more fields. */
    private static final ObjectReader RESPONSES =
            Json.MAPPER.reader().without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private Documents() {}

    /** Returns whether a request must have this field. */
    public static boolean isRequired(RecordComponent field) {
        return !isNullable(field)
                && !field.getType().isPrimitive()
                && field.getType() != List.class
                && field.getType() != Map.class;
    }

    public static boolean isNullable(RecordComponent field) {
        return field.getAnnotatedType().isAnnotationPresent(Nullable.class);
    }

    /** Parses a JSON body, which may be empty. Throws {@link AdminException} if it is invalid. */
    public static <Q extends Record> Q fromBody(Class<Q> type, byte[] body) {
        try {
            return bind(
                    type,
                    body.length == 0 ? Json.MAPPER.createObjectNode() : REQUESTS.readTree(body));
        } catch (IOException e) {
            throw AdminException.invalid("the request body is not valid JSON");
        }
    }

    /**
     * Parses a query. A list is a repeated parameter. Throws {@link AdminException} if it is
     * invalid.
     */
    public static <Q extends Record> Q fromQuery(Class<Q> type, Query query) {
        ObjectNode json = Json.MAPPER.createObjectNode();
        for (Query.Parameter parameter : query.parameters()) {
            String name = parameter.name();
            if (Arrays.stream(type.getRecordComponents())
                    .anyMatch(field ->
                            field.getName().equals(name) && field.getType() == List.class)) {
                json.withArrayProperty(name).add(parameter.value());
            } else if (json.has(name)) {
                throw AdminException.invalid(name + " is given twice");
            } else {
                json.put(name, parameter.value());
            }
        }
        return bind(type, json);
    }

    /** Returns a request as a query string, without the question mark. */
    public static String toQuery(Record request) {
        StringJoiner query = new StringJoiner("&");
        for (Map.Entry<String, JsonNode> field : toJson(request).properties()) {
            for (JsonNode value :
                    field.getValue().isArray() ? field.getValue() : List.of(field.getValue())) {
                if (!value.isNull()) {
                    query.add(field.getKey() + "=" + UriCodec.encode(value.asText()));
                }
            }
        }
        return query.toString();
    }

    public static JsonNode toJson(Object document) {
        return Json.MAPPER.valueToTree(document);
    }

    /** Returns a request without the values of its {@link Secret} fields. */
    public static JsonNode redacted(Record request) {
        return redact(request.getClass(), (ObjectNode) toJson(request));
    }

    private static ObjectNode redact(Class<?> type, ObjectNode json) {
        for (RecordComponent field : type.getRecordComponents()) {
            if (field.isAnnotationPresent(Secret.class) && json.hasNonNull(field.getName())) {
                json.put(field.getName(), "(secret)");
            } else if (field.getType().isRecord()
                    && json.get(field.getName()) instanceof ObjectNode nested) {
                var _ = redact(field.getType(), nested);
            }
        }
        return json;
    }

    /** Parses a response. */
    public static <R> R fromResponse(Class<R> type, byte[] body) throws IOException {
        return RESPONSES.readValue(body, type);
    }

    private static <Q extends Record> Q bind(Class<Q> type, JsonNode json) {
        complete(type, json, "the request");
        try {
            return REQUESTS.treeToValue(json, type);
        } catch (JsonMappingException e) {
            throw AdminException.invalid(explain(e));
        } catch (JsonProcessingException e) {
            throw AdminException.invalid(e.getOriginalMessage());
        }
    }

    private static String explain(JsonMappingException failure) {
        if (failure instanceof ValueInstantiationException && failure.getCause() != null) {
            return String.valueOf(failure.getCause().getMessage());
        }
        String field =
                failure.getPath().stream()
                        .map(step ->
                                Objects.requireNonNullElse(
                                        step.getFieldName(), "" + step.getIndex()))
                        .collect(Collectors.joining("."));
        return failure instanceof UnrecognizedPropertyException unknown
                ? "unknown field %s; the fields are %s"
                        .formatted(field, unknown.getKnownPropertyIds())
                : field + " has an invalid value";
    }

    /** Rejects missing fields and null elements, and adds the lists and maps that are absent. */
    private static void complete(Type type, JsonNode json, String name) {
        if (json.isNull() || json.isMissingNode()) {
            throw AdminException.invalid(name + " is required");
        }
        if (type instanceof ParameterizedType container) {
            Type[] arguments = container.getActualTypeArguments();
            json.forEach(element ->
                    complete(arguments[arguments.length - 1], element, "each element of " + name));
        } else if (type instanceof Class<?> record && record.isRecord()) {
            if (!(json instanceof ObjectNode object)) {
                throw AdminException.invalid(name + " must be a JSON object");
            }
            for (RecordComponent field : record.getRecordComponents()) {
                String key = field.getName();
                if (object.hasNonNull(key) || isRequired(field)) {
                    complete(field.getGenericType(), object.path(key), key);
                } else if (field.getType() == List.class && !isNullable(field)) {
                    object.putArray(key);
                } else if (field.getType() == Map.class && !isNullable(field)) {
                    object.putObject(key);
                }
            }
        }
    }
}
