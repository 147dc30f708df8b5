package io.cyxcloud.e2e.deploy;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.cyxcloud.runtime.config.Yaml;
import io.kubernetes.client.openapi.models.V1ConfigMap;
import io.kubernetes.client.openapi.models.V1Ingress;
import io.kubernetes.client.openapi.models.V1PodDisruptionBudget;
import io.kubernetes.client.openapi.models.V1Role;
import io.kubernetes.client.openapi.models.V1RoleBinding;
import io.kubernetes.client.openapi.models.V1Secret;
import io.kubernetes.client.openapi.models.V1Service;
import io.kubernetes.client.openapi.models.V1ServiceAccount;
import io.kubernetes.client.openapi.models.V1StatefulSet;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Kubernetes objects parsed from a YAML file. */
final class Manifests {
    /** Fails if a field is unknown or missing. */
    private interface Check {
        void check(JsonElement manifest) throws IOException;
    }

    private static final Map<String, Check> CHECKS =
            Map.of(
                    "StatefulSet",
                    V1StatefulSet::validateJsonElement,
                    "Service",
                    V1Service::validateJsonElement,
                    "PodDisruptionBudget",
                    V1PodDisruptionBudget::validateJsonElement,
                    "ConfigMap",
                    V1ConfigMap::validateJsonElement,
                    "Ingress",
                    V1Ingress::validateJsonElement,
                    "Role",
                    V1Role::validateJsonElement,
                    "RoleBinding",
                    V1RoleBinding::validateJsonElement,
                    "ServiceAccount",
                    V1ServiceAccount::validateJsonElement,
                    "ServiceMonitor",
                    _ -> {}, // not part of Kubernetes
                    "Secret",
                    V1Secret::validateJsonElement);

    private final List<JsonNode> manifests;

    private Manifests(List<JsonNode> manifests) {
        this.manifests = manifests;
    }

    static Manifests parse(String yaml) throws IOException {
        return new Manifests(
                Yaml.MAPPER.readerFor(JsonNode.class).<JsonNode>readValues(yaml).readAll().stream()
                        .filter(JsonNode::isObject)
                        .toList());
    }

    /** Validates each object against the published Kubernetes schema. */
    void validate() throws IOException {
        assertThat(manifests).isNotEmpty();
        for (JsonNode manifest : manifests) {
            Check check = requireNonNull(CHECKS.get(manifest.get("kind").asText()));
            check.check(JsonParser.parseString(manifest.toString()));
        }
    }

    List<String> named(String kind) {
        return manifests.stream()
                .filter(manifest -> manifest.get("kind").asText().equals(kind))
                .map(manifest -> manifest.at("/metadata/name").asText())
                .toList();
    }

    JsonNode get(String kind, String name) {
        return manifests.stream()
                .filter(manifest -> manifest.get("kind").asText().equals(kind))
                .filter(manifest -> manifest.at("/metadata/name").asText().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + kind + " " + name));
    }

    /**
     * Returns the environment of a StatefulSet's first container. Values that Kubernetes resolves
     * are empty.
     */
    Map<String, String> variables(String set) {
        Map<String, String> found = new LinkedHashMap<>();
        for (JsonNode variable :
                get("StatefulSet", set).at("/spec/template/spec/containers/0/env")) {
            found.put(variable.get("name").asText(), variable.path("value").asText());
        }
        return found;
    }
}
