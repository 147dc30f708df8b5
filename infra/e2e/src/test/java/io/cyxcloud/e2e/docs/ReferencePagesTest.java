package io.cyxcloud.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.admin.AdminService;
import io.cyxcloud.admin.OpenApi;
import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.runtime.config.ConfigKey;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.metrics.Metric;
import io.cyxcloud.s3.policy.core.AdminActions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/**
 * Generates the reference pages from the code, and fails if a stored page differs. {@code
 * -Ddocs.update=true} rewrites the pages.
 */
class ReferencePagesTest {
    private static final Path REFERENCE = Path.of("../../docs/reference");
    private static final int HELP_COLUMNS = 110;

    @Test
    void commandLine() throws IOException {
        CommandLine root = CyxCloud.commandLine();
        // Benchmarks exist only in a checkout; the performance page covers them.
        List<CommandLine> commands =
                subcommands(root)
                        .filter(command -> !command.getCommandName().equals("bench"))
                        .toList();
        Page page =
                new Page("Command line")
                        .paragraph("This is the output of `--help` for every command.")
                        .table(
                                List.of("command", "purpose"),
                                commands.stream()
                                        .map(command ->
                                                List.of(
                                                        "[%s](#cyxcloud-%1$s)"
                                                                .formatted(
                                                                        command.getCommandName()),
                                                        command.getCommandSpec()
                                                                .usageMessage()
                                                                .description()[0]))
                                        .toList());
        commands.forEach(command -> addHelp(page, command, 2));
        assertCurrent("cli.md", page.toString());
    }

    @Test
    void configuration() throws IOException {
        Page page =
                new Page("Configuration")
                        .paragraph(
                                "Settings come from a YAML file (`--config`), environment variables"
                                        + " and `--set KEY=VALUE` flags. A later source overrides an"
                                        + " earlier one, and an unknown key is an error.");
        group(ConfigKey.publicOf(CyxConfig.class).stream(), key -> key.path().split("\\.", -1)[0])
                .forEach((section, keys) ->
                        page.heading(2, section)
                                .table(
                                        List.of(
                                                "key",
                                                "default",
                                                "values",
                                                "description",
                                                "environment variable"),
                                        keys.stream()
                                                .map(key ->
                                                        List.of(
                                                                Page.literal(key.path()),
                                                                Page.literal(key.defaultValue()),
                                                                key.expected(),
                                                                key.doc(),
                                                                Page.literal(
                                                                        key.environmentVariable())))
                                                .toList()));
        assertCurrent("configuration.md", page.toString());
    }

    @Test
    void metrics() throws IOException {
        Page page =
                new Page("Metrics")
                        .paragraph(
                                "Every process except the broker serves Prometheus metrics at"
                                        + " `/metrics` on `metrics.port`. Besides those below, it"
                                        + " exports Micrometer's standard `jvm_*`, `process_*` and"
                                        + " `system_*` metrics. The `cluster` metrics come from the"
                                        + " console role.");
        group(Arrays.stream(Metric.values()), metric -> metric.prometheusName().split("_", -1)[1])
                .forEach((section, metrics) ->
                        page.heading(2, section)
                                .table(
                                        List.of("metric", "type", "labels", "description"),
                                        metrics.stream()
                                                .map(metric ->
                                                        List.of(
                                                                Page.literal(
                                                                        metric.prometheusName()),
                                                                metric.type()
                                                                        .name()
                                                                        .toLowerCase(Locale.ROOT),
                                                                String.join(", ", metric.labels()),
                                                                metric.description()))
                                                .toList()));
        assertCurrent("metrics.md", page.toString());
    }

    @Test
    void events() throws IOException {
        assertCurrent("events.md", EventsPage.render());
    }

    @Test
    void attributes() throws IOException {
        assertCurrent("attributes.md", AttributesPage.render());
    }

    @Test
    void logPermissions() throws IOException {
        assertCurrent("log-permissions.md", LogPermissionsPage.render());
    }

    @Test
    void adminApi() throws IOException {
        List<Endpoint<?, ?>> endpoints =
                AdminService.of(AdminCluster.local(new ConfigLoader().load())).endpoints();
        var withoutRoute =
                Stream.of(
                        "admin:ManageAllJobs",
                        "admin:ListMigrations",
                        "admin:ListReplication",
                        AdminActions.ACCESS_ALL_ACCOUNTS,
                        AdminActions.CREATE_TENANT);
        assertThat(Stream.concat(endpoints.stream().map(Endpoint::action), withoutRoute))
                .filteredOn(action -> action.startsWith("admin:"))
                .hasSameElementsAs(AdminActions.ALL);
        Page page =
                new Page("Admin API routes")
                        .paragraph(
                                "[The admin API](../operations/admin-api.md) explains authentication and the access column. The fields are in the [OpenAPI document](admin-api.json). Paths are below `"
                                        + Endpoint.PREFIX
                                        + "`.")
                        .table(
                                List.of("route", "action", "access", "purpose"),
                                endpoints.stream()
                                        .map(endpoint ->
                                                List.of(
                                                        Page.literal(
                                                                endpoint.method()
                                                                        + " "
                                                                        + endpoint.path()),
                                                        Page.literal(endpoint.action()),
                                                        endpoint.access()
                                                                .name()
                                                                .toLowerCase(Locale.ROOT),
                                                        endpoint.summary()))
                                        .toList());
        assertCurrent("admin-api.md", page.toString());
        assertCurrent("admin-api.json", OpenApi.of(endpoints).toPrettyString() + "\n");
    }

    @Test
    void s3Operations() throws IOException {
        assertCurrent("s3-operations.md", S3OperationsPage.render());
    }

    private static void addHelp(Page page, CommandLine command, int level) {
        command.setUsageHelpAutoWidth(false).setUsageHelpWidth(HELP_COLUMNS);
        page.heading(level, command.getCommandSpec().qualifiedName())
                .code(command.getUsageMessage(CommandLine.Help.Ansi.OFF));
        subcommands(command).forEach(subcommand -> addHelp(page, subcommand, 3));
    }

    private static Stream<CommandLine> subcommands(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .distinct()
                .filter(command -> !command.getCommandSpec().usageMessage().hidden());
    }

    private static <T> Map<String, List<T>> group(Stream<T> items, Function<T, String> section) {
        return items.collect(
                Collectors.groupingBy(section, LinkedHashMap::new, Collectors.toList()));
    }

    private static void assertCurrent(String name, String generated) throws IOException {
        Path file = REFERENCE.resolve(name);
        if (Boolean.getBoolean("docs.update")) {
            Files.writeString(file, generated);
        }
        assertThat(Files.readString(file))
                .withFailMessage(
                        "docs/reference/%s is out of date. Run this test with -Ddocs.update=true.",
                        name)
                .isEqualTo(generated);
    }
}
