package io.cyxcloud.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.admin.api.Documents;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.EventStream;
import io.cyxcloud.events.json.Json;
import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Derives the OpenAPI 3.1 document of the admin API from its endpoints. Not thread-safe. */
public final class OpenApi {
    private static final String SCHEMAS = "#/components/schemas/";

    /** The body of every response with an error status. */
    record Failure(String error) {}

    private final ObjectNode schemas = Json.MAPPER.createObjectNode();
    private final Map<String, Class<?>> named = new HashMap<>();

    private OpenApi() {}

    public static ObjectNode of(List<Endpoint<?, ?>> endpoints) {
        OpenApi api = new OpenApi();
        ObjectNode document = Json.MAPPER.createObjectNode().put("openapi", "3.1.0");
        document.putObject("info").put("title", "CyxCloud admin API").put("version", "1");
        document.putArray("servers").addObject().put("url", Endpoint.PREFIX);
        ArrayNode security = document.putArray("security");
        security.addObject().putArray("accessKey");
        security.addObject().putArray("session");
        ObjectNode paths = document.putObject("paths");
        for (Endpoint<?, ?> endpoint : endpoints) {
            api.describe(
                    endpoint,
                    paths.withObjectProperty(endpoint.path())
                            .putObject(endpoint.method().name().toLowerCase(Locale.ROOT)));
        }
        ObjectNode components = document.putObject("components");
        ObjectNode schemes = components.putObject("securitySchemes");
        schemes.putObject("accessKey")
                .put("type", "apiKey")
                .put("in", "header")
                .put("name", "Authorization")
                .put(
                        "description",
                        "AWS Signature Version 4 for the service 'admin', in any region.");
        schemes.putObject("session")
                .put("type", "apiKey")
                .put("in", "cookie")
                .put("name", "cyx-session")
                .put("description", "A console session. POST also needs its X-Cyx-Csrf header.");
        components.set("schemas", api.schemas);
        return document;
    }

    private void describe(Endpoint<?, ?> endpoint, ObjectNode operation) {
        operation
                .put("operationId", endpoint.id())
                .put("summary", endpoint.summary())
                .put("x-action", endpoint.action())
                .put("x-access", endpoint.access().name().toLowerCase(Locale.ROOT));
        if (endpoint.method() == Endpoint.Method.POST) {
            content(operation.putObject("requestBody").put("required", true), endpoint.request());
        } else {
            for (RecordComponent field : endpoint.request().getRecordComponents()) {
                operation
                        .withArrayProperty("parameters")
                        .addObject()
                        .put("name", field.getName())
                        .put("in", "query")
                        .put("required", Documents.isRequired(field))
                        .set("schema", schema(field.getGenericType()));
            }
        }
        ObjectNode responses = operation.putObject("responses");
        content(responses.putObject("200").put("description", "Success."), endpoint.response());
        content(responses.putObject("default").put("description", "An error."), Failure.class);
    }

    private void content(ObjectNode parent, Class<?> type) {
        boolean streams = type == EventStream.class;
        parent.putObject("content")
                .putObject(streams ? "text/event-stream" : "application/json")
                .set("schema", schema(streams ? String.class : type));
    }

    private ObjectNode schema(Type type) {
        ObjectNode schema = Json.MAPPER.createObjectNode();
        if (type instanceof ParameterizedType container) {
            Type[] arguments = container.getActualTypeArguments();
            return arguments.length == 1
                    ? schema.put("type", "array").set("items", schema(arguments[0]))
                    : schema.put("type", "object")
                            .set("additionalProperties", schema(arguments[1]));
        }
        Class<?> plain = MethodType.methodType((Class<?>) type).wrap().returnType();
        if (plain.isRecord()) {
            return schema.put("$ref", SCHEMAS + define(plain));
        }
        if (plain.isEnum()) {
            return schema.put("type", "string")
                    .set("enum", Documents.toJson(plain.getEnumConstants()));
        }
        if (JsonNode.class.isAssignableFrom(plain)) {
            return schema;
        }
        return switch (plain.getSimpleName()) {
            case "String" -> schema.put("type", "string");
            case "Boolean" -> schema.put("type", "boolean");
            case "Integer" -> schema.put("type", "integer").put("format", "int32");
            case "Long" -> schema.put("type", "integer").put("format", "int64");
            case "Double" -> schema.put("type", "number");
            default ->
                    throw new IllegalStateException(
                            "the admin API cannot carry a " + plain.getName());
        };
    }

    private String define(Class<?> record) {
        String name =
                record.getName()
                        .replaceFirst(".*\\.", "")
                        .replaceFirst("^OpenApi\\$|Api(?=\\$)", "")
                        .replace('$', '.');
        Class<?> known = named.putIfAbsent(name, record);
        if (known != null && known != record) {
            throw new IllegalStateException(known + " and " + record + " have the same name");
        }
        if (known == null) {
            ObjectNode schema = schemas.putObject(name).put("type", "object");
            ObjectNode properties = schema.putObject("properties");
            for (RecordComponent field : record.getRecordComponents()) {
                ObjectNode value = schema(field.getGenericType());
                if (Documents.isNullable(field)) {
                    properties
                            .putObject(field.getName())
                            .putArray("anyOf")
                            .add(value)
                            .addObject()
                            .put("type", "null");
                } else {
                    properties.set(field.getName(), value);
                }
                if (Documents.isRequired(field)) {
                    schema.withArrayProperty("required").add(field.getName());
                }
            }
        }
        return name;
    }
}
