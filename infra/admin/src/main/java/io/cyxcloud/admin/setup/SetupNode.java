package io.cyxcloud.admin.setup;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import io.cyxcloud.runtime.config.ByteSize;
import io.cyxcloud.runtime.config.Yaml;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/**
 * A place in a setup file, which may have no value. An accessor records a problem and returns a
 * placeholder, so that one pass finds all problems. None quotes a value, which could be a secret.
 * Not thread-safe.
 */
record SetupNode(Source source, JsonPointer pointer, JsonNode value) {
    private static final int FILE_BYTES_MAX = 2 << 20;
    private static final int SECRET_BYTES_MAX = 4_096;
    private static final int SHOWN_PROBLEMS_MAX = 50;

    /** What the nodes of one file share. Only the first problem of each place is kept. */
    record Source(
            Path file,
            Map<String, String> environment,
            Map<JsonPointer, Integer> lines,
            Map<JsonPointer, String> problems) {}

    /** Returns a file's root. Throws {@link OperatorException} unless it is one YAML document. */
    static SetupNode read(Path file, Map<String, String> environment) {
        Source source = new Source(file, environment, new HashMap<>(), new LinkedHashMap<>());
        try {
            String text = readText(file, FILE_BYTES_MAX);
            scan(text, source);
            return new SetupNode(source, JsonPointer.empty(), Yaml.MAPPER.readTree(text));
        } catch (JsonProcessingException e) {
            // The parser's own message quotes the line.
            throw new OperatorException(
                    e.getCause() instanceof MarkedYAMLException syntax
                            ? "%s:%d: invalid YAML: check the indentation, and quote text with special characters"
                                    .formatted(file, syntax.getProblemMark().getLine() + 1)
                            : "%s:%d: %s"
                                    .formatted(
                                            file,
                                            e.getLocation() == null
                                                    ? 1
                                                    : e.getLocation().getLineNr(),
                                            e.getOriginalMessage()));
        } catch (IOException e) {
            String reason = OperatorException.describe(e);
            throw new OperatorException(
                    reason.contains(file.toString())
                            ? reason
                            : "cannot read %s: %s".formatted(file, reason),
                    e);
        }
    }

    /** Notes each value's line, and rejects what would not reach the tree as it was written. */
    private static void scan(String text, Source source) throws IOException {
        try (YAMLParser parser = (YAMLParser) Yaml.MAPPER.createParser(text)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                JsonPointer at = parser.getParsingContext().pathAsPointer();
                if (token.isStructEnd()) {
                    continue;
                }
                if (source.lines.putIfAbsent(at, parser.currentTokenLocation().getLineNr()) != null
                        && at.matches()) {
                    throw new JsonParseException(parser, "expected only one YAML document");
                }
                if (parser.isCurrentAlias()
                        || parser.getTypeId() != null
                        || parser.getObjectId() != null) {
                    throw new JsonParseException(
                            parser,
                            "YAML anchors, aliases and tags are not supported; quote text that starts with &, * or !");
                }
                if ((token.isNumeric() || token.isBoolean())
                        && !parser.getText().matches("true|false|0|-?[1-9][0-9]*")) {
                    source.problems.put(
                            at,
                            "ambiguous in YAML: write true, false, a plain integer, or text in quotes");
                }
            }
        }
    }

    private static String readText(Path file, int sizeBytesMax) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(sizeBytesMax + 1);
            if (bytes.length > sizeBytesMax) {
                throw new IOException("it is larger than " + new ByteSize(sizeBytesMax));
            }
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        }
    }

    /** Throws {@link OperatorException} with the file's problems, if it has any. */
    void requireNoProblems() {
        if (!source.problems.isEmpty()) {
            throw new OperatorException(
                    source.problems.keySet().stream()
                            .sorted(Comparator.comparingInt(this::line))
                            .limit(SHOWN_PROBLEMS_MAX)
                            .map(at -> locate(at) + ": " + source.problems.get(at))
                            .collect(
                                    Collectors.joining(
                                            "\n",
                                            "the setup file is not applied:\n",
                                            source.problems.size() > SHOWN_PROBLEMS_MAX
                                                    ? "\nand more"
                                                    : "")));
        }
    }

    /** Returns the file, line and path, as in {@code setup.yaml:3: buckets.logs}. */
    String location() {
        return locate(pointer);
    }

    private String locate(JsonPointer at) {
        return source.file
                + ":"
                + line(at)
                + at.toString().replaceFirst("/", ": ").replace('/', '.').replace("~1", "/");
    }

    private int line(JsonPointer at) {
        return source.lines.getOrDefault(at, at.matches() ? 1 : line(at.head()));
    }

    void require(boolean condition, String problem) {
        if (!condition) {
            source.problems.putIfAbsent(pointer, problem);
        }
    }

    boolean isGiven() {
        return !value.isMissingNode();
    }

    /** Returns the key under which this node is. */
    String name() {
        return pointer.last().getMatchingProperty();
    }

    SetupNode at(String key) {
        return new SetupNode(source, pointer.appendProperty(key), value.path(key));
    }

    Optional<SetupNode> find(String key) {
        return Optional.of(at(key)).filter(SetupNode::isGiven);
    }

    /** Rejects all keys but these, which are separated by spaces. A bare name has no keys. */
    void allow(String keys) {
        List<String> known = List.of(keys.split(" ", -1));
        for (SetupNode entry : value.isNull() ? List.<SetupNode>of() : entries()) {
            // Without a space after the colon, a secret becomes part of its key.
            (entry.name().matches("[\\w-]+") ? entry : this)
                    .require(
                            known.contains(entry.name()),
                            "unknown key, expected one of " + String.join(", ", known));
        }
    }

    List<SetupNode> entries() {
        require(value.isObject() || !isGiven(), "expected keys with values, or {} for none");
        return value.propertyStream().map(entry -> at(entry.getKey())).toList();
    }

    List<SetupNode> items() {
        require(value.isArray() || !isGiven(), "expected a list, or [] for none");
        return IntStream.range(0, value.isArray() ? value.size() : 0)
                .mapToObj(i -> new SetupNode(source, pointer.appendIndex(i), value.get(i)))
                .toList();
    }

    List<String> texts() {
        return items().stream().map(SetupNode::text).distinct().toList();
    }

    String text() {
        require(isGiven(), "is required");
        require(value.isTextual(), "expected text; put it in quotes");
        return value.asText();
    }

    String oneOf(String... choices) {
        require(
                List.of(choices).contains(value.asText()),
                "expected one of " + String.join(", ", choices));
        return value.asText();
    }

    boolean flag() {
        require(value.isBoolean(), "expected true or false");
        return value.booleanValue();
    }

    long number() {
        require(
                value.isIntegralNumber() && value.canConvertToLong() && value.longValue() >= 0,
                "expected an integer of 0 or more");
        return value.longValue();
    }

    long sizeBytes() {
        return parse(value.asText(), text -> ByteSize.parse(text).bytes(), 0L);
    }

    /** Returns a policy as JSON. The file has it as YAML, or as JSON in a string. */
    String json() {
        return value.isTextual() ? text() : value.toString();
    }

    /** Returns text that is given literally, as {@code {env: NAME}} or as {@code {file: PATH}}. */
    String secret() {
        String text = resolve();
        require(!text.isEmpty(), "is empty");
        return text;
    }

    private String resolve() {
        if (!value.isObject()) {
            require(
                    !text().matches("(?s).*\\$\\{.*|\\$[A-Z_][A-Z0-9_]*"),
                    "variables are not expanded; write {env: NAME}");
            return text();
        }
        allow("env file");
        require(value.size() == 1, "expected either env or file");
        if (value.has("file")) {
            try {
                return readText(source.file.resolveSibling(at("file").text()), SECRET_BYTES_MAX)
                        .strip();
            } catch (IOException | InvalidPathException e) {
                require(false, "cannot read the file: " + e);
            }
        } else if (value.has("env")) {
            String text = source.environment.getOrDefault(at("env").text(), "");
            require(!text.isEmpty(), "the variable " + at("env").text() + " is not set");
            return text;
        }
        return "";
    }

    /** Runs a parser on what was read from this node, unless that contains placeholders. */
    <T, R> R parse(T input, Function<T, R> parser, R placeholder) {
        try {
            if (source.problems.keySet().stream()
                    .noneMatch(at -> (at + "/").startsWith(pointer + "/"))) {
                return parser.apply(input);
            }
        } catch (S3Exception e) {
            require(false, e.text());
        } catch (IllegalArgumentException e) {
            require(false, String.valueOf(e.getMessage()));
        } catch (DateTimeException | ArithmeticException e) {
            require(false, "expected a time such as 2030-01-31T00:00:00Z");
        }
        return placeholder;
    }

    @Override
    public String toString() {
        return location();
    }
}
