package io.cyxcloud.perf.compare;

import io.cyxcloud.events.file.DurableFiles;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The results of a long benchmark's finished steps, in a file. A run that is started again gets
 * them back, and so continues with its first unfinished step. Not thread-safe.
 */
final class SavedSteps {
    private static final String SETTINGS = "settings";

    /** Work that can be repeated after an interruption. */
    interface Step {
        double[] measure() throws IOException, InterruptedException;
    }

    private final Path file;
    private final Properties results = new Properties();

    /** Throws unless the directory is empty or holds a run with the same settings. */
    SavedSteps(Path directory, String settings) throws IOException {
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
        double[] values = step.measure();
        save(
                name,
                Arrays.stream(values).mapToObj(Double::toString).collect(Collectors.joining(" ")));
        return values;
    }

    private void save(String name, String value) throws IOException {
        results.setProperty(name, value);
        StringWriter text = new StringWriter();
        results.store(text, null);
        DurableFiles.replace(file, text.toString());
    }
}
