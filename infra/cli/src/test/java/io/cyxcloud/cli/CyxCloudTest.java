package io.cyxcloud.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.cli.help.CommandGroups;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class CyxCloudTest {
    private static final int COMMAND_COUNT_MAX = 117;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void helpListsEveryCommandWithOneLine() {
        assertThat(run("--help")).isZero();
        CyxCloud.commandLine()
                .getSubcommands()
                .forEach((name, command) ->
                        assertThat(out.toString())
                                .containsPattern("(?m)^  " + name + " +[A-Z].{10,}\\.$"));
    }

    @Test
    void theMachinesLocaleChangesNoNumber() {
        Locale before = Locale.getDefault();
        try {
            Locale.setDefault(Locale.forLanguageTag("ar-EG"));
            var _ = CyxCloud.commandLineFor("version");
            assertThat("%,d".formatted(1_000)).isEqualTo("1,000");
        } finally {
            Locale.setDefault(before);
        }
    }

    @Test
    void everyCommandHasAGroup() {
        assertThat(CyxCloud.commandLine().getSubcommands().keySet())
                .as("add a new command to CommandGroups")
                .allMatch(CommandGroups::contains);
        assertThat(run("--help")).isZero();
        assertThat(out.toString())
                .containsSubsequence("Run a cluster:", "  server ", "(S3):", "  ls ")
                .doesNotContain("Other:");
    }

    @Test
    void numberOfCommandsIsBounded() {
        assertThat(commandCount(CyxCloud.commandLine()))
                .as("commands and groups, including hidden ones and aliases")
                .isLessThanOrEqualTo(COMMAND_COUNT_MAX);
    }

    private static int commandCount(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .mapToInt(command -> 1 + commandCount(command))
                .sum();
    }

    @Test
    void subcommandsKeepTheirFlatList() {
        assertThat(run("keys", "--help")).isZero();
        assertThat(out.toString()).contains("Commands:", "  rotate ").doesNotContain("Other:");
    }

    @Test
    void printsVersion() {
        CommandLine line = CyxCloud.commandLineFor("--version").setOut(new PrintWriter(out, true));
        assertThat(line.execute("--version")).isZero();
        assertThat(out.toString()).matches("cyxcloud .+, Kafka .+, Java .+\\R");
    }

    @Test
    void commandLoadedAloneHasSameUsage() {
        CyxCloud.commandLine()
                .getSubcommands()
                .forEach((name, command) ->
                        assertThat(CyxCloud.commandLineFor(name, "--help").getSubcommands())
                                .extractingByKey(name)
                                .extracting(CommandLine::getUsageMessage)
                                .isEqualTo(command.getUsageMessage()));
        assertThat(CyxCloud.commandLineFor("status").getSubcommands()).hasSize(1);
    }

    @Test
    void summariesGiveTheSameHelpAsFullCommands() {
        assertThat(CyxCloud.commandLineFor("--help").getUsageMessage())
                .isEqualTo(CyxCloud.commandLine().getUsageMessage());
    }

    @Test
    void typoPrintsTwoLinesAndExitsWith2() {
        assertThat(run("evnts")).isEqualTo(2);
        assertThat(err.toString()).contains("evnts").contains("events");
        assertThat(err.toString().lines().count()).isLessThanOrEqualTo(2);
        assertThat(run("events", "--form", "now")).isEqualTo(2);
    }

    @Test
    void suggestsOnlyNearMisses() {
        assertThat(run("user", "group", "create")).isEqualTo(2);
        assertThat(err.toString())
                .contains("Try 'cyxcloud user group --help'.")
                .doesNotContain("remove");
        assertThat(run("user", "group", "remvoe")).isEqualTo(2);
        assertThat(err.toString()).contains("Did you mean 'remove'?");
        assertThat(run("mirror", "a", "b", "--delte")).isEqualTo(2);
        assertThat(err.toString()).contains("Did you mean '--delete'?");
    }

    @Test
    void failurePrintsOneLineAndExitsWith1(@TempDir Path directory) {
        assertThat(run("config", "--check", directory.resolve("none").toString())).isEqualTo(1);
        assertThat(err.toString())
                .startsWith("cyxcloud: ")
                .contains("none cannot be read: no such file");
        assertThat(err.toString().lines()).hasSize(1);
    }

    @Test
    void reportsUnreachableEndpointImmediately() {
        assertThat(run("ls", "--endpoint", "http://127.0.0.1:1")).isEqualTo(1);
        assertThat(err.toString()).contains("connection refused by http://127.0.0.1:1");
    }

    @Test
    void verbosePrintsStackTrace(@TempDir Path directory) {
        run("config", "--verbose", "--check", directory.resolve("none").toString());
        assertThat(err.toString()).contains("\tat io.cyxcloud");
    }

    @Test
    void unknownTopicErrorListsKnownTopics() {
        assertThat(run("events", "--topic", "objects", "--bootstrap", "127.0.0.1:1")).isEqualTo(1);
        assertThat(err.toString())
                .contains("unknown topic objects; available topics:")
                .contains("object-events");
    }

    @Test
    void recoverRejectsOptionsThatItWouldIgnore() {
        assertThat(run("recover", "--damaged")).isEqualTo(1);
        assertThat(run("recover", "--from=export", "--lost=disk-1")).isEqualTo(1);
        assertThat(run("recover", "--from=export", "--disk-count=3")).isEqualTo(1);
        assertThat(run("recover", "--log=000001-a")).isEqualTo(1);
        assertThat(run("recover", "--from=export", "--force")).isEqualTo(1);
        assertThat(err.toString())
                .contains(
                        "only to servers",
                        "--lost needs",
                        "--disk-count needs",
                        "--log needs",
                        "only to a running cluster");
    }

    @Test
    void serverGivesUpTheBackupOnlyWithAnAcceptedLoss() {
        assertThat(run("server", "--resume=m2", "--without-backup", "disk")).isEqualTo(1);
        assertThat(err.toString()).contains("--without-backup needs --accept-loss");
    }

    @Test
    void rejectsOptionsThatContradictEachOther() {
        assertThat(
                        List.of(
                                "rebalance --pause --resume",
                                "quarantine --ack cyx.placements/0/1",
                                "store --check disk shard",
                                "store disk --to file",
                                "machine --disks m1-d1",
                                "keys --retired --key-file file",
                                "topics create --script",
                                "purges --timeout 1",
                                "machine maintenance m1-d1 --end --for 1h",
                                "pki renew --role disk --name n1 --within-days 1",
                                "log export --to backup --every 1",
                                "purges --now --json",
                                "role janitor"))
                .allMatch(line -> run(line.split(" ", -1)) == 2);
        assertThat(run("machine", "drain", "m1-d1", "--to", "m1-d2")).isEqualTo(1);
        assertThat(run("machine", "drain", "m1", "--cancel", "--no-wait")).isEqualTo(1);
        assertThat(err.toString()).contains("--cancel cannot be combined");
        assertThat(err.toString())
                .contains("--ack cannot be combined with RECORD", "only to separate roles");
    }

    @Test
    void aUrlIsNeverTakenForAPath() {
        for (String line :
                List.of(
                        "salvage disk --to s3://bucket",
                        "recover --report s3://bucket/report",
                        "join-token --to https://host/token")) {
            err.getBuffer().setLength(0);
            assertThat(run(line.split(" ", -1))).as(line).isOne();
            assertThat(err.toString()).contains("expected a local path");
        }
    }

    @Test
    void rejectsArgumentsBeforeASubcommand() {
        assertThat(run("usage", "--month", "2026-12", "close")).isEqualTo(2);
        assertThat(err.toString()).contains("--month cannot precede 'close'");
        assertThat(run("object", "--version", "1", "purge", "b", "k", "--yes")).isEqualTo(2);
        assertThat(run("--verbose", "usage", "--verbose", "close", "--help")).isZero();
    }

    @Test
    void groupsListWithoutASubcommand() {
        assertThat(List.of("user list", "user key list bob", "job list", "job pasue", "object b"))
                .allMatch(line -> run(line.split(" ", -1)) == 2);
        assertThat(err.toString())
                .contains("'cyxcloud user' lists", "'cyxcloud user key' lists")
                .contains("'pasue' is not a subcommand", "Missing required BUCKET and KEY");
    }

    @Test
    void nameOfASubcommandIsAnArgumentAfterTwoDashes() {
        CommandLine line = CyxCloud.commandLineFor("object");
        var object = line.parseArgs("object", "--", "history", "purge").subcommand();
        assertThat(object.hasSubcommand()).isFalse();
        assertThat(object.matchedPositionalValue(0, "")).isEqualTo("history");
    }

    @Test
    void dryRunOfTopicsNeedsNoBroker() {
        assertThat(run("topics", "create", "--dry-run")).isZero();
        assertThat(run("topics", "create", "--dry-run", "--new-cluster")).isEqualTo(1);
        assertThat(err.toString()).contains("--dry-run cannot be combined");
    }

    @Test
    void reportsLocationWithoutExport(@TempDir Path directory) {
        assertThat(
                        run(
                                "recover",
                                "--dry-run",
                                "--bootstrap=127.0.0.1:1",
                                "--from",
                                directory.toString()))
                .isEqualTo(1);
        assertThat(err.toString()).contains("there is no log in " + directory);
        assertThat(run("recover", "--dry-run", "--bootstrap=127.0.0.1:1", "--from", "s3:///x"))
                .isEqualTo(1);
        assertThat(err.toString()).contains("'s3:///x' has no bucket name");
    }

    @Test
    void listsCertificatesAsTextAndJson(@TempDir Path directory) {
        String pki = directory.resolve("pki").toString();
        assertThat(run("init", "--dir", directory.toString())).isZero();
        assertThat(run("pki", "issue", "--dir", pki, "--role", "disk", "--name", "n1")).isZero();
        assertThat(run("pki", "--dir", pki)).isZero();
        assertThat(out.toString()).containsPattern("valid +20.* cyx://disk/n1");
        assertThat(run("pki", "--json", "--dir", pki)).isZero();
        assertThat(out.toString())
                .containsPattern("\\{\"state\":\"valid\",.*\"holder\":\"cyx://disk/n1\"}");
    }

    @ParameterizedTest
    @CsvSource({
        "mirror|--delete|s3://bucket|, TO",
        "mv|-r||s3://bucket, FROM",
        "log|export|--to|, --to",
        "cat|--version-id=|s3://bucket/key, --version-id",
        "ls|--endpoint|, --endpoint",
        "status|--data|, --data"
    })
    void anEmptyArgumentIsAUsageError(String arguments, String name) {
        assertThat(run(arguments.split("\\|", -1))).isEqualTo(2);
        assertThat(err.toString()).contains(name + " cannot be empty");
    }

    private int run(String... arguments) {
        CommandLine line = CyxCloud.commandLineFor(arguments);
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        return line.execute(arguments);
    }

    @ParameterizedTest
    @CsvSource({
        "--address=9000, expected :PORT",
        "--address=:9002, --port and --address",
        "--console-address=:http, --console-address",
        "--console-address=:9000, different ports",
        "d{1..4}, three dots",
        "d\ud83d\udce6, above U+FFFF",
        "--metadata-dir=d\ud83d\udce6, above U+FFFF"
    })
    void badServerArgumentsCreateNothing(String argument, String message, @TempDir Path parent) {
        assertThat(run("server", "--port=9000", parent + "/d{1...2}", argument)).isEqualTo(1);
        assertThat(err.toString()).contains(message);
        assertThat(parent).isEmptyDirectory();
    }

    @ParameterizedTest
    @Tag("faults") // Only root can give a link away.
    @CsvSource({
        "simulate --plot=%s/link/plot.svg",
        "init --dir=%s/link/new",
        "role gateway --log-file=%s/dangling",
        "keys escrow --to=%s/link",
        "keys recover --key-file=keys %s/link/share-1",
        "user create bob --access-key=BOB --secret-file=%s/link/secret",
        "server --init=%s/link/setup.yaml",
        "log replay --into=%s/link/replay",
        "migrate start --report=%s/link/report"
    })
    void anotherUserCannotRedirectAPath(String command, @TempDir Path parent) throws IOException {
        Path other = Files.createDirectory(parent.resolve("other"));
        for (Path link :
                List.of(
                        Files.createSymbolicLink(parent.resolve("link"), other),
                        Files.createSymbolicLink(
                                parent.resolve("dangling"), other.resolve("new")))) {
            Files.setAttribute(link, "unix:uid", 65_534, LinkOption.NOFOLLOW_LINKS);
        }
        assertThat(run(command.formatted(parent).split(" "))).isEqualTo(1);
        assertThat(err.toString()).contains("another user controls the link " + parent);
        assertThat(other).isEmptyDirectory();
    }

    @Test
    void aReplayRefusesADirectoryThatRocksDbCannotName() {
        assertThat(run("log", "replay", "--into=d\ud83d\udce6")).isEqualTo(1);
        assertThat(err.toString()).contains("above U+FFFF");
    }
}
