package io.cyxcloud.e2e.architecture;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.runtime.config.ByteSize;
import io.cyxcloud.runtime.config.Yaml;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Checks module dependencies and package boundaries across all production classes. */
class ArchitectureTest {
    private static final String ALL = "io.cyxcloud..";
    private static final String PERF = "io.cyxcloud.perf..";

    private static final List<String> EVENTS = packages("events");
    private static final List<String> SHARD_CLIENT =
            packages("shardstore.client", "shardstore.hash", "shardstore.protocol");
    private static final List<String> INGEST = packages("ingest");
    private static final List<String> PLACEMENT_CLIENT =
            packages(
                    "placement.api",
                    "placement.client",
                    "placement.clone",
                    "placement.listing",
                    "placement.protocol",
                    "placement.restore",
                    "placement.selection");

    /** The modules that know nothing of a process's configuration. */
    private static final List<String> SERVICES =
            packages("events", "shardstore", "ingest", "placement", "repair", "s3");

    /** The admin API and the modules between it and the services. */
    private static final List<String> PLATFORM =
            packages("runtime", "kafka", "machine", "backup", "jobs", "admin");

    private static final JavaClasses CLASSES =
            new ClassFileImporter()
                    .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                    .withImportOption(location -> !location.contains("jmh_generated"))
                    .withImportOption(location -> !location.contains("-tests.jar"))
                    .withImportOption(location -> !location.contains("io/cyxcloud/testkit/"))
                    .importPackages("io.cyxcloud");

    @TestFactory
    Stream<DynamicTest> moduleDependencies() {
        return Stream.of(
                        module(EVENTS, List.of()),
                        module(SHARD_CLIENT, List.of(EVENTS)),
                        module(packages("shardstore"), List.of(EVENTS)),
                        module(INGEST, List.of(EVENTS, SHARD_CLIENT)),
                        module(PLACEMENT_CLIENT, List.of(EVENTS)),
                        module(packages("placement.projection"), List.of(EVENTS)),
                        module(packages("placement"), List.of(EVENTS)),
                        module(packages("repair"), List.of(EVENTS, INGEST, PLACEMENT_CLIENT)),
                        module(packages("s3"), List.of(EVENTS, INGEST, PLACEMENT_CLIENT)),
                        module(
                                packages("simulator"),
                                List.of(EVENTS, packages("placement", "repair"))),
                        above("runtime"),
                        above("kafka", "runtime"),
                        above("machine", "runtime", "kafka"),
                        above("backup", "runtime"),
                        above("jobs", "runtime"),
                        above("billing", "runtime"),
                        module(packages("admin"), List.of(SERVICES, PLATFORM)),
                        module(packages("console"), List.of(SERVICES, PLATFORM)),
                        module(packages("tools"), List.of(SERVICES, PLATFORM)),
                        module(
                                packages("server"),
                                List.of(SERVICES, PLATFORM, packages("console"))),
                        module(
                                packages("cli"),
                                List.of(
                                        SERVICES,
                                        PLATFORM,
                                        packages(
                                                "console",
                                                "server",
                                                "tools",
                                                "billing",
                                                "simulator"))),
                        module(
                                packages("perf"),
                                List.of(SERVICES, PLATFORM, packages("server", "tools", "cli"))))
                .flatMap(tests -> tests);
    }

    @Test
    void packagesAreFreeOfCycles() {
        ArchitectureRule.acyclic("io.cyxcloud").check(CLASSES);
    }

    @TestFactory
    Stream<DynamicTest> purePackages() {
        return tests(
                ArchitectureRule.pure("io.cyxcloud.events.value.."),
                ArchitectureRule.pure("io.cyxcloud.events.object.."),
                ArchitectureRule.pure("io.cyxcloud.events.checksum.."),
                ArchitectureRule.pure("io.cyxcloud.events.notification.."),
                ArchitectureRule.pure("io.cyxcloud.events.bucket.."),
                ArchitectureRule.pure("io.cyxcloud.events.chunk.."),
                ArchitectureRule.pure("io.cyxcloud.events.integrity.."),
                ArchitectureRule.pure("io.cyxcloud.events.disk.."),
                ArchitectureRule.pure("io.cyxcloud.events.repair.."),
                ArchitectureRule.pure("io.cyxcloud.shardstore.hash.."),
                ArchitectureRule.pure("io.cyxcloud..core.."));
    }

    @TestFactory
    Stream<DynamicTest> libraryTypesStayInTheirPackages() {
        return tests(
                ArchitectureRule.confined(
                        ALL,
                        List.of("io.vertx.."),
                        List.of(
                                "io.cyxcloud..http..",
                                "io.cyxcloud.placement.query..",
                                "io.cyxcloud.placement.protocol..",
                                "io.cyxcloud.placement.client..")),
                ArchitectureRule.confined(
                        ALL,
                        List.of("java.sql..", "org.flywaydb.."),
                        List.of("io.cyxcloud.placement.projection")),
                ArchitectureRule.confined(
                        ALL,
                        List.of("org.rocksdb.."),
                        packages("shardstore.engine.index", "placement.store", "repair.streams")));
    }

    /**
     * {@code FoldClients} and {@code RestoreConsumer} only intercept the polls of Kafka Streams.
     */
    @Test
    void onlySharedClassesPollKafka() {
        noClasses()
                .that()
                .haveNameNotMatching(
                        ".*\\.(ConsumerLoop|LogReader|FoldClients|RestoreConsumer)(\\$.*)?")
                .should()
                .accessTargetWhere(
                        JavaAccess.Predicates.target(nameMatching("poll"))
                                .and(
                                        JavaAccess.Predicates.targetOwner(
                                                resideInAPackage("org.apache.kafka.."))))
                .check(CLASSES);
    }

    /** A name on the brokers depends on the topic prefix, which is set after classes may load. */
    @Test
    void noStaticInitializerComputesANameOnTheBrokers() {
        String names =
                ".*\\.(Topic\\.(name|toString)|TopicPrefix\\.(add|strip|owns|current)"
                        + "|AggregateKind\\.inputs|\\w+Service\\.applicationId)\\(.*";
        noClasses()
                .should()
                .accessTargetWhere(
                        DescribedPredicate.<JavaAccess<?>>describe(
                                "a static initializer or enum constructor computes a name",
                                access ->
                                        (access.getOrigin().getName().equals("<clinit>")
                                                        || (access.getOrigin().isConstructor()
                                                                && access.getOriginOwner()
                                                                        .isEnum()))
                                                && access.getTarget().getFullName().matches(names)))
                .check(CLASSES);
    }

    @Test
    void allAggregatesShareOneProcessor() {
        noClasses()
                .that()
                .resideInAPackage("io.cyxcloud.placement..")
                .and()
                .doNotHaveSimpleName("FoldProcessor")
                .should()
                .beAssignableTo("org.apache.kafka.streams.processor.api.Processor")
                .check(CLASSES);
    }

    @Test
    void kafkaProtocolInternalsStayBehindEndOffsetSource() {
        String endOffsets = "io.cyxcloud.placement.endoffsets";
        noClasses()
                .that()
                .resideOutsideOfPackages(endOffsets, "io.cyxcloud.kafka.broker")
                .should()
                .dependOnClassesThat()
                .haveNameMatching(
                        "org\\.apache\\.kafka\\.common\\.(memory|message|network|protocol|requests)\\..*")
                .check(CLASSES);
        noClasses()
                .that()
                .resideOutsideOfPackage(endOffsets)
                .and()
                .doNotHaveSimpleName("PlacementService")
                .should()
                .dependOnClassesThat()
                .resideInAPackage(endOffsets)
                .check(CLASSES);
    }

    @Test
    void internalsOfTheBrokerAndOfKafkaStreamsAreConfined() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.cyxcloud.kafka..")
                .should()
                .dependOnClassesThat()
                .haveNameMatching(
                        "(kafka|org.apache.kafka.(controller|image|metadata|network|raft|server|snapshot|storage))\\..*")
                .check(CLASSES);
        noClasses()
                .that()
                .resideOutsideOfPackage("io.cyxcloud.placement..")
                .and()
                .haveNameNotMatching(".*\\.StreamsClients(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("org.apache.kafka.(streams|clients).*\\.internals\\..*")
                .check(CLASSES);
    }

    /** Code that must survive a power cut writes through {@code DurableFiles}. */
    @Test
    void onlyListedClassesWriteFilesDirectly() {
        // metrics files and positions are written at every start; documents can be generated again
        String disposable =
                "ProcessMonitor|ManPages|SimulateCommand|MigrationReport|StoreDirectory|DiskLock";
        String syncedAfterwards = "Salvage|DirectoryTarget|recovery\\.Reconciliation|StateDisk";
        String safeUnderEitherName = "transfer\\.Moves";
        String listed = String.join("|", disposable, syncedAfterwards, safeUnderEitherName);
        String writes = "write|writeString|move|copy|newOutputStream|newBufferedWriter";
        noClasses()
                .that()
                .resideOutsideOfPackage(PERF)
                .and()
                .haveNameNotMatching(".*\\.(DurableFiles|" + listed + ")")
                .should()
                .callMethodWhere(target(owner(type(Files.class))).and(target(nameMatching(writes))))
                .check(CLASSES);
    }

    @Test
    void thereIsOneByteSizeAndNoOwnHistogram() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(ByteSize.class)
                .should()
                .haveNameMatching(".*(\\.ByteSize|(Latency|Duration)Histogram)")
                .check(CLASSES);
    }

    @Test
    void thereIsOneJsonMapperAndOneYamlMapper() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(Json.class, Yaml.class)
                .should()
                .callCodeUnitWhere(
                        target(owner(assignableTo(ObjectMapper.class)))
                                .and(
                                        target(
                                                nameMatching(
                                                        "<init>|builder|copy|enable|disable|(configure|register|set).*"))))
                .check(CLASSES);
    }

    @TestFactory
    Stream<DynamicTest> namesAndNulls() {
        return tests(ArchitectureRule.named(ALL), ArchitectureRule.nullMarked(ALL));
    }

    private static List<String> packages(String... names) {
        return Stream.of(names).map(name -> "io.cyxcloud." + name + "..").toList();
    }

    private static Stream<DynamicTest> above(String name, String... dependencies) {
        return module(packages(name), List.of(SERVICES, packages(dependencies)));
    }

    /** Allows the packages of a module to use only each other and the listed modules. */
    private static Stream<DynamicTest> module(List<String> own, List<List<String>> dependencies) {
        List<String> allowed = new ArrayList<>(own);
        dependencies.forEach(allowed::addAll);
        return own.stream().flatMap(from -> tests(ArchitectureRule.dependsOnlyOn(from, allowed)));
    }

    private static Stream<DynamicTest> tests(ArchitectureRule... rules) {
        return Stream.of(rules)
                .map(rule -> DynamicTest.dynamicTest(rule.name(), () -> rule.check(CLASSES)));
    }
}
