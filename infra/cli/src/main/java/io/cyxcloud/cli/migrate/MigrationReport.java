package io.cyxcloud.cli.migrate;

import io.cyxcloud.admin.api.Documents;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.cli.options.OutputFiles;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.jobs.migration.core.MigrationFinding;
import io.cyxcloud.jobs.migration.core.MigrationProgress;
import io.cyxcloud.jobs.migration.core.MigrationTotals;
import io.cyxcloud.jobs.migration.core.RunMode;
import io.cyxcloud.runtime.process.PinnedFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Prints findings and totals, and optionally writes them to a file. Not thread-safe. */
final class MigrationReport implements AutoCloseable {
    private static final int EXIT_PROBLEMS = 3;
    private static final long PROGRESS_EVERY_NS = TimeUnit.SECONDS.toNanos(3);

    private record Finished(String bucket, RunMode mode, MigrationTotals totals) {}

    private final PrintWriter out;
    private final PrintWriter err;
    private final Writer file;
    private final Set<MigrationFinding> notes = new HashSet<>();
    private long lastProgressNs = System.nanoTime();
    private boolean hasProblems;
    private @Nullable Path emptyFile;

    MigrationReport(PrintWriter out, PrintWriter err, @Nullable Path path) throws IOException {
        this.out = out;
        this.err = err;
        this.emptyFile = path;
        this.file =
                path == null
                        ? Writer.nullWriter()
                        : Channels.newWriter(OutputFiles.create(path), StandardCharsets.UTF_8);
    }

    void add(MigrationFinding finding) {
        if (finding.level() == MigrationFinding.Level.NOTE && !notes.add(finding)) {
            return;
        }
        hasProblems |= finding.level() == MigrationFinding.Level.PROBLEM;
        print(line(finding));
        write(finding);
    }

    /** Adds the new findings of a running comparison. */
    void addComparison(String bucket, JobApi.Output output) {
        output.lines().forEach(line -> add(AdminJobs.parse(line, MigrationFinding.class)));
        progress("%s: %s compared".formatted(bucket, Plural.of(output.job().done(), "key")));
    }

    void finish(String bucket, RunMode mode, MigrationTotals totals) {
        print(bucket + ": " + totals.describe(mode));
        write(new Finished(bucket, mode, totals));
    }

    void addProblems(MigrationProgress reached) {
        List<MigrationFinding> problems =
                reached.findings().stream()
                        .filter(one -> one.level() == MigrationFinding.Level.PROBLEM)
                        .toList();
        problems.forEach(this::add);
        if (problems.size() < reached.totals().problems()) {
            hasProblems = true;
            print("... 'cyxcloud migrate verify' lists all differences");
        }
    }

    void print(String line) {
        out.println(line);
        out.flush();
    }

    void progress(String line) {
        if (System.nanoTime() - lastProgressNs >= PROGRESS_EVERY_NS) {
            lastProgressNs = System.nanoTime();
            err.println(line);
            err.flush();
        }
    }

    int exitCode() {
        return hasProblems ? EXIT_PROBLEMS : 0;
    }

    private static String line(MigrationFinding finding) {
        String subject = finding.bucket() + (finding.key().isEmpty() ? "" : "/" + finding.key());
        return Terminal.escape(
                "%-7s %s: %s"
                        .formatted(
                                finding.level().name().toLowerCase(Locale.ROOT),
                                subject,
                                finding.text()));
    }

    private void write(Record line) {
        emptyFile = null;
        try {
            file.write(Documents.toJson(line) + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
        if (emptyFile != null) {
            PinnedFile.delete(emptyFile);
        }
    }
}
