package io.cyxcloud.e2e.server;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.e2e.support.Shell;
import io.cyxcloud.events.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * An unpacked container image of one layer.
 *
 * @param config the image's working directory, entry point, command and health check
 */
record ContainerImage(Path root, JsonNode config) {
    /** Unpacks an OCI archive into a new directory. Skopeo verifies its digests. */
    static ContainerImage unpack(Path archive, Path directory) throws IOException {
        Shell.run("skopeo", "copy", "oci-archive:" + archive + ":latest", "dir:" + directory);
        Path root = Files.createDirectories(directory.resolve("root"));
        JsonNode manifest = read(directory.resolve("manifest.json"));
        Path layer = blob(directory, manifest.at("/layers/0"));
        Shell.run("tar", "xf", layer.toString(), "--numeric-owner", "-C", root.toString());
        Files.delete(layer);
        return new ContainerImage(
                root, read(blob(directory, manifest.get("config"))).get("config"));
    }

    /** Returns the list at a JSON pointer of the configuration. */
    List<String> words(String pointer) {
        return config.at(pointer).valueStream().map(JsonNode::asText).toList();
    }

    /** Creates a named volume as Docker does: with the owner of its mount point, or for root. */
    Path volume(Path directory, String mountPoint) throws IOException {
        if (!Files.exists(directory) && Files.exists(Path.of(root + mountPoint))) {
            Shell.run("cp", "-a", root + mountPoint, directory.toString());
        }
        return Files.createDirectories(directory);
    }

    private static Path blob(Path directory, JsonNode descriptor) {
        return directory.resolve(descriptor.get("digest").asText().replace("sha256:", ""));
    }

    private static JsonNode read(Path file) throws IOException {
        return Json.MAPPER.readTree(file.toFile());
    }
}
