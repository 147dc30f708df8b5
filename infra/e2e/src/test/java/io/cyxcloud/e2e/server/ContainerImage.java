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
    /** Unpacks an archive in the format of {@code docker save} into a new directory. */
    static ContainerImage unpack(Path archive, Path directory) throws IOException {
        Path root = Files.createDirectories(directory.resolve("root"));
        Shell.run("tar", "xzf", archive.toString(), "-C", directory.toString());
        JsonNode manifest = read(directory.resolve("manifest.json")).get(0);
        Path layer = directory.resolve(manifest.at("/Layers/0").asText());
        Shell.run("tar", "xf", layer.toString(), "--numeric-owner", "-C", root.toString());
        Files.delete(layer);
        return new ContainerImage(
                root, read(directory.resolve(manifest.get("Config").asText())).get("config"));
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

    private static JsonNode read(Path file) throws IOException {
        return Json.MAPPER.readTree(file.toFile());
    }
}
