package io.cyxcloud.perf.compare;

import io.cyxcloud.events.file.DurableFiles;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The results of a long benchmark's finished steps, in a file. A run that is started again gets
 * them back, and so continues with its first unfinished step. Not thread-safe.
 */
final class SavedSteps {
    private static final String SETTINGS = "settings";
    private static final String STARTS = "starts";

    /** Work that can be repeated after an interruption. */
    interface Step {
        double[] measure() throws IOException, InterruptedException;
    }

    private final Path file;
    private final String build;
    private final Properties results = new Properties();
    private boolean hasStarted;

    /** Throws unless the directory is empty or holds a run with the same settings. */
    SavedSteps(Path directory, String settings, String build) throws IOException {
        this.build = build;
        file = directory.resolve("steps.properties");
        if (Files.exists(file)) {
            results.load(new StringReader(Files.readString(file)));
            String saved = results.getProperty(SETTINGS);
            if (!settings.equals(saved)) {
                throw new IOException("to continue the run in " + directory + ", use " + saved);
            }
            return;
        }
        try (Stream<Path> entries = Files.list(directory)) {
            if (entries.findAny().isPresent()) {
                throw new IOException(directory + " holds other files; use an empty directory");
            }
        }
        save(SETTINGS, settings);
    }

    boolean has(String name) {
        return results.containsKey(name);
    }

    /** Returns the saved result of a step, or runs it. */
    double[] once(String name, Step step) throws IOException, InterruptedException {
        String saved = results.getProperty(name);
        if (saved != null) {
            return Stream.of(saved.split(" ")).mapToDouble(Double::parseDouble).toArray();
        }
        if (!hasStarted) {
            hasStarted = true;
            save(STARTS, results.getProperty(STARTS, "") + "- `" + name + "`: " + build + "\n");
        }
        double[] values = step.measure();
        save(
                name,
                Arrays.stream(values).mapToObj(Double::toString).collect(Collectors.joining(" ")));
        return values;
    }

    /**
     * Returns Markdown that names each start's first step and build, if there was more than one.
     */
    Optional<String> interruptions() {
        String heading =
                "The run was interrupted, and the work of unfinished steps is not counted. It started at:\n";
        return Optional.ofNullable(results.getProperty(STARTS))
                .filter(starts -> starts.lines().count() > 1)
                .map(starts -> heading + starts);
    }

    private void save(String name, String value) throws IOException {
        results.setProperty(name, value);
        StringWriter text = new StringWriter();
        results.store(text, null);
        DurableFiles.replace(file, text.toString());
    }
}
