package io.cyxcloud.cli.setup;

import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.admin.keys.KeyApi;
import io.cyxcloud.admin.keys.KeyNeeds;
import io.cyxcloud.admin.keys.KeyRewrap;
import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.runtime.json.EventJson;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/** Runs the admin API's jobs for retired key versions, and prints their results. */
final class KeyJobs {
    private static final String ROW = "%-16s %-21s %-24s %9s %9s %7s %7s %7s%n";

    private KeyJobs() {}

    static void printUses(AdminOptions admin, boolean json)
            throws IOException, InterruptedException {
        List<KeyApi.Use> rows = run(admin, KeyApi.USES, new None(), KeyApi.Uses.class).uses();
        if (json) {
            System.out.print(EventJson.lines(rows));
        } else if (rows.isEmpty()) {
            System.out.println("no key has a retired version");
        } else {
            System.out.printf(
                    ROW, "KEY", "VERSION", "RETIRED", "OBJECTS", "HISTORY", "PARTS", "SECRETS",
                    "BACKUP");
            for (KeyApi.Use row : rows) {
                KeyNeeds of = row.needs();
                System.out.printf(
                        ROW,
                        row.version().name(),
                        row.version().id(),
                        Instant.ofEpochMilli(row.version().untilMs()),
                        of.versionCount(),
                        of.historyCount(),
                        of.partCount(),
                        of.secretCount(),
                        of.fileCount());
            }
            System.out.println(
                    "The labels that 'cyxcloud salvage' reads also need the versions that were current when their data was written.");
        }
    }

    /** Rewraps, and returns the exit code. */
    static int rewrap(AdminOptions admin) throws IOException, InterruptedException {
        KeyRewrap.Position result = run(admin, KeyApi.REWRAP, new None(), KeyRewrap.Position.class);
        result.lines().forEach(System.out::println);
        System.out.println(
                result.partition() < 0
                        ? "no key has a retired version; see 'cyxcloud keys rotate'"
                        : result.summary());
        return result.failureCount() == 0 ? 0 : 1;
    }

    /** Prints a job's report, and returns the exit code. */
    static <Q extends Record> int report(
            AdminOptions admin, Endpoint<Q, JobApi.Job> endpoint, Q request)
            throws IOException, InterruptedException {
        KeyApi.KeyReport report = run(admin, endpoint, request, KeyApi.KeyReport.class);
        report.lines().forEach(System.out::println);
        return report.failureCount() == 0 ? 0 : 1;
    }

    private static <Q extends Record, R> R run(
            AdminOptions admin, Endpoint<Q, JobApi.Job> endpoint, Q request, Class<R> result)
            throws IOException, InterruptedException {
        return AdminJobs.run(admin, endpoint, request, result, _ -> {});
    }
}
