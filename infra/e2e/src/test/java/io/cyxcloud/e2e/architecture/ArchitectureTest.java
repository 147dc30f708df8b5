package io.cyxcloud.e2e.architecture;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;

import io.cyxcloud.events.json.Json;
import io.cyxcloud.server.config.Yaml;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Checks module dependencies and package boundaries across all production classes. */
class ArchitectureTest {
    private static final String ALL = "io.cyxcloud..";
    private static final String EVENTS = "io.cyxcloud.events..";
    private static final String SHARDS = "io.cyxcloud.shardstore..";
    private static final String INGEST = "io.cyxcloud.ingest..";
    private static final String PLACEMENT = "io.cyxcloud.placement..";
    private static final String REPAIR = "io.cyxcloud.repair..";
    private static final String S3 = "io.cyxcloud.s3..";
    private static final String INFRA = "io.cyxcloud.infra..";
    private static final String PERF = "io.cyxcloud.perf..";
    private static final String PLACEMENT_CLIENT = "io.cyxcloud.placement.client..";
    private static final String AVRO = "io.cyxcloud.events.avro..";

    private static final JavaClasses CLASSES =
            new ClassFileImporter()
                    .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                    .withImportOption(location -> !location.contains("jmh_generated"))
                    .importPackages("io.cyxcloud");

    @TestFactory
    Stream<DynamicTest> moduleDependencies() {
        return tests(
                ArchitectureRule.dependsOnlyOn(EVENTS, List.of()),
                ArchitectureRule.dependsOnlyOn(SHARDS, List.of(EVENTS)),
                ArchitectureRule.dependsOnlyOn(
                        INGEST,
                        List.of(
                                EVENTS,
                                "io.cyxcloud.shardstore.protocol..",
                                "io.cyxcloud.shardstore.hash..",
                                "io.cyxcloud.shardstore.client..")),
                ArchitectureRule.dependsOnlyOn(PLACEMENT, List.of(EVENTS)),
                ArchitectureRule.dependsOnlyOn(
                        REPAIR,
                        List.of(EVENTS, INGEST, "io.cyxcloud.placement.core..", PLACEMENT_CLIENT)),
                ArchitectureRule.dependsOnlyOn(S3, List.of(EVENTS, INGEST, PLACEMENT_CLIENT)),
                ArchitectureRule.dependsOnlyOn(
                        INFRA, List.of(EVENTS, SHARDS, INGEST, PLACEMENT, REPAIR, S3)),
                ArchitectureRule.dependsOnlyOn(
                        PERF, List.of(EVENTS, SHARDS, INGEST, PLACEMENT, REPAIR, S3, INFRA)));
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
                ArchitectureRule.pure("io.cyxcloud.events.node.."),
                ArchitectureRule.pure("io.cyxcloud.events.repair.."),
                ArchitectureRule.pure("io.cyxcloud.shardstore.hash.."),
                ArchitectureRule.pure("io.cyxcloud.ingest.core.."),
                ArchitectureRule.pure("io.cyxcloud.placement.core.."),
                ArchitectureRule.pure("io.cyxcloud..core.."));
    }

    @TestFactory
    Stream<DynamicTest> libraryTypesStayInTheirPackages() {
        return tests(
                ArchitectureRule.confined(
                        ALL, List.of(AVRO), List.of(AVRO, "io.cyxcloud.events.codec..")),
                ArchitectureRule.confined(
                        ALL,
                        List.of("io.vertx.."),
                        List.of(
                                "io.cyxcloud..http..",
                                "io.cyxcloud.placement.query..",
                                PLACEMENT_CLIENT)),
                ArchitectureRule.confined(
                        ALL,
                        List.of("java.sql..", "org.flywaydb.."),
                        List.of("io.cyxcloud.placement.projection")),
                ArchitectureRule.confined(
                        ALL,
                        List.of("org.rocksdb.."),
                        List.of("io.cyxcloud..disk..", "io.cyxcloud..streams..")));
    }

    /** Code that must survive a power cut writes through {@code DurableFiles}. */
    @Test
    void onlyListedClassesWriteFilesDirectly() {
        // pid, role and metrics files are written at every start; documents can be generated again
        String disposable = "ChildProcess|DevCluster|ProcessMonitor|ManualCommand|SimulateCommand";
        String syncedAfterwards = "Salvage|ReconcileCommand";
        String writes = "write|writeString|move|copy|newOutputStream|newBufferedWriter";
        noClasses()
                .that()
                .resideOutsideOfPackage(PERF)
                .and()
                .haveNameNotMatching(
                        ".*\\.(DurableFiles|" + disposable + "|" + syncedAfterwards + ")")
                .should()
                .callMethodWhere(target(owner(type(Files.class))).and(target(nameMatching(writes))))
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
        return tests(ArchitectureRule.named(ALL), ArchitectureRule.nullMarked(ALL, AVRO));
    }

    private static Stream<DynamicTest> tests(ArchitectureRule... rules) {
        List<DynamicTest> tests = new ArrayList<>();
        for (ArchitectureRule rule : rules) {
            tests.add(DynamicTest.dynamicTest(rule.name(), () -> check(rule)));
        }
        return tests.stream();
    }

    private static void check(ArchitectureRule rule) {
        for (String pattern : rule.mustExist()) {
            assertThat(CLASSES.stream().anyMatch(resideInAPackage(pattern)))
                    .as("a class in " + pattern)
                    .isTrue();
        }
        rule.check(CLASSES);
    }
}
