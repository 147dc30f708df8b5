package io.cyxcloud.runtime.config;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.value.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Loads the configuration from defaults, a file, environment variables and flags, in increasing
 * order of precedence. Unknown keys and invalid values cause a {@link ConfigException}.
 */
public final class ConfigLoader {

    /**
     * Variables of the launcher, the commands and the Compose files, and Kubernetes' service links.
     */
    private static final Pattern OTHER_VARIABLES =
            Pattern.compile(
                    ConfigKey.ENVIRONMENT_PREFIX
                            + "(JAVA_OPTS|MEMORY|LOGS_FORMAT|SERVER_LOG|(JOIN_TOKEN|CLUSTER_SECRET(_PREVIOUS)?|ROOT_(ACCESS|SECRET)_KEY)(_FILE)?"
                            + "|IMAGE|NETWORK|(GRAFANA_)?PORT|.*PORT_\\d.*|.*SERVICE_(HOST|PORT).*)");

    private final Map<String, String> origins = new HashMap<>();
    private ObjectNode tree = JsonNodeFactory.instance.objectNode();
    private String fileName = "";

    /** Reads keys from a YAML file. */
    public ConfigLoader file(Path file) {
        fileName = file.toString();
        try {
            JsonNode read = Yaml.MAPPER.readTree(Files.readString(file));
            if (read instanceof ObjectNode object) {
                tree = object;
            } else if (!read.isMissingNode() && !read.isNull()) {
                throw new ConfigException(file + ": expected sections such as 'gateway:'");
            }
        } catch (JsonProcessingException e) {
            throw new ConfigException(
                    "%s, line %d: %s"
                            .formatted(
                                    file,
                                    e.getLocation() == null ? 1 : e.getLocation().getLineNr(),
                                    firstLine(e.getOriginalMessage())));
        } catch (IOException e) {
            throw new ConfigException(file + " cannot be read: " + reason(e));
        }
        return this;
    }

    /** Reads keys from the variables that start with CYXCLOUD_. */
    public ConfigLoader environment(Map<String, String> environment) {
        Map<String, String> variables = new TreeMap<>(environment);
        variables.keySet().removeIf(name -> !ConfigKey.isEnvironmentVariable(name));
        if (variables.isEmpty()) {
            return this;
        }
        List<ConfigKey> keys = ConfigKey.of(CyxConfig.class);
        Map<String, String> paths = new HashMap<>();
        keys.forEach(key -> paths.put(key.environmentVariable(), key.path()));
        variables.forEach((name, value) -> {
            String path = paths.get(name);
            if (path != null) {
                put(path, value, "environment variable " + name);
            } else if (!OTHER_VARIABLES.matcher(name).matches() && !value.startsWith("tcp://")) {
                throw unknownVariable(name, paths);
            }
        });
        return this;
    }

    /** Reads {@code key=value} pairs from the command line. */
    public ConfigLoader flags(List<String> assignments) {
        for (String assignment : assignments) {
            int at = assignment.indexOf('=');
            if (at < 1) {
                throw new ConfigException("--set " + assignment + ": expected key=value");
            }
            set(assignment.substring(0, at).strip(), assignment.substring(at + 1), "--set");
        }
        return this;
    }

    /** Sets one key. The origin appears in error messages. */
    public ConfigLoader set(String path, String value, String origin) {
        put(path, value, origin);
        return this;
    }

    /** Sets one key, and throws {@link ConfigException} if it already has another value. */
    public ConfigLoader setWithoutConflict(String path, String value, String origin) {
        if (isSet(path) && !node(path).asText().equals(value)) {
            throw new ConfigException(
                    "%s and %s give different values for %s. Remove one"
                            .formatted(origins.getOrDefault(path, fileName), origin, path));
        }
        return set(path, value, origin);
    }

    /** Sets the keys of the {@code tls} section. */
    public ConfigLoader tls(TlsFiles files, String origin) {
        return set("tls.certificate", files.certificate().toString(), origin)
                .set("tls.key", files.key().toString(), origin)
                .set("tls.authority", files.authority().toString(), origin);
    }

    /** Sets one key unless it is already set. */
    public ConfigLoader setIfAbsent(String path, String value) {
        if (!isSet(path)) {
            put(path, value, "preset");
        }
        return this;
    }

    /** Returns whether a key has a value other than by default. */
    public boolean isSet(String path) {
        return !node(path).isMissingNode();
    }

    private JsonNode node(String path) {
        return tree.at("/" + path.replace('.', '/'));
    }

    /** Returns an independent copy of this loader. */
    public ConfigLoader copy() {
        ConfigLoader copy = new ConfigLoader();
        copy.tree = tree.deepCopy();
        copy.origins.putAll(origins);
        copy.fileName = fileName;
        return copy;
    }

    /** Returns the keys that are set, as YAML. */
    public String toYaml() {
        try {
            return Yaml.MAPPER.writeValueAsString(tree);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Binds and validates the configuration. A topic prefix takes effect here, for the whole
     * process, because commands may compute names before they connect to the brokers.
     */
    public CyxConfig load() {
        CyxConfig config = new ConfigBinder(origins, fileName).bind(CyxConfig.class, tree);
        if (!config.kafka().topicPrefix().isEmpty()) {
            TopicPrefix.install(config.kafka().topicPrefix());
        }
        return config;
    }

    private void put(String path, String value, String origin) {
        String[] names = path.split("\\.", -1);
        ObjectNode node = tree;
        for (int i = 0; i < names.length - 1; i++) {
            JsonNode child = node.get(names[i]);
            node = child instanceof ObjectNode object ? object : node.putObject(names[i]);
        }
        node.put(names[names.length - 1], value);
        origins.put(path, origin);
    }

    private static ConfigException unknownVariable(String name, Map<String, String> paths) {
        @Nullable String nearest =
                Spelling.nearest(
                        name, new TreeMap<>(paths).keySet(), ConfigBinder.SUGGESTION_EDITS_MAX);
        return new ConfigException(
                "environment variable "
                        + name
                        + ": no such key"
                        + (nearest == null ? "" : ", did you mean " + nearest + "?"));
    }

    private static String reason(IOException e) {
        return e instanceof java.nio.file.NoSuchFileException
                ? "no such file"
                : String.valueOf(e.getMessage());
    }

    private static String firstLine(@Nullable String text) {
        return text == null ? "not YAML" : text.lines().findFirst().orElse("not YAML");
    }
}
