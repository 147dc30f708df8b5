package io.cyxcloud.jobs.copy;

import io.cyxcloud.jobs.s3client.http.RawS3Client;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * What a command or a job shares with its copies. All of it must be thread-safe.
 *
 * @param notes receives a key, and a fixed text about something that its copy does not keep
 * @param uploads the keys of the open multipart uploads by upload id. An entry stays if its upload
 *     could not be aborted
 * @param partsInFlightMax for each object
 */
public record CopyContext(
        RawS3Client.Meter meter,
        BiConsumer<String, String> notes,
        Map<String, String> uploads,
        int partsInFlightMax) {}
