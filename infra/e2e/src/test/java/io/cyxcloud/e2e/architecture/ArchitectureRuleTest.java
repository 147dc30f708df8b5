package io.cyxcloud.e2e.architecture;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that each kind of rule flags the fixture written to violate it and passes the others. */
class ArchitectureRuleTest {
    private static final String FIXTURE = "io.cyxcloud.e2e.architecture.fixture";
    private static final String ALL = FIXTURE + "..";
    private static final JavaClasses CLASSES = new ClassFileImporter().importPackages(FIXTURE);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Clocked",
                "Logging",
                "Randomised",
                "Reads",
                "Timed",
                "Dials",
                "Sends",
                "Instant.now",
                "UUID.randomUUID"
            })
    void purity(String offence) {
        assertViolated(ArchitectureRule.pure(FIXTURE + ".core.."), offence);
    }

    @Test
    void dependencies() {
        assertViolated(ArchitectureRule.dependsOnlyOn(FIXTURE + ".low..", ALL, List.of()), "High");
        assertPasses(
                ArchitectureRule.dependsOnlyOn(
                        FIXTURE + ".low..", ALL, List.of(FIXTURE + ".high..")));
    }

    @Test
    void cycleBetweenPackageAndSubpackage() {
        assertViolated(ArchitectureRule.acyclic(FIXTURE), "cycle.inner");
    }

    @Test
    void confinement() {
        List<String> types = List.of(FIXTURE + ".engine..");
        assertViolated(ArchitectureRule.confined(ALL, types, types), "Leaks");
        assertPasses(
                ArchitectureRule.confined(
                        ALL, types, List.of(FIXTURE + ".engine..", FIXTURE + ".plain..")));
    }

    @Test
    void names() {
        assertViolated(ArchitectureRule.named(ALL), "ThingManager");
        assertViolated(ArchitectureRule.named(ALL), "common.Thing");
    }

    @Test
    void nullMarks() {
        assertViolated(ArchitectureRule.nullMarked(ALL), "unmarked.Plain");
    }

    @Test
    void compliantPackagePasses() {
        String marked = FIXTURE + ".marked..";
        assertPasses(ArchitectureRule.pure(marked));
        assertPasses(ArchitectureRule.named(marked));
        assertPasses(ArchitectureRule.nullMarked(marked));
    }

    @Test
    void aRuleThatCoversNoClassFails() {
        String nothing = FIXTURE + ".nothing..";
        assertViolated(ArchitectureRule.pure(nothing), nothing);
        assertViolated(ArchitectureRule.dependsOnlyOn(nothing, List.of()), nothing);
        assertViolated(ArchitectureRule.confined(nothing, List.of("java.."), List.of()), nothing);
        assertViolated(ArchitectureRule.named(nothing), nothing);
        assertViolated(ArchitectureRule.nullMarked(nothing), nothing);
    }

    private static void assertViolated(ArchitectureRule rule, String named) {
        assertThatThrownBy(() -> rule.check(CLASSES))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(named);
    }

    private static void assertPasses(ArchitectureRule rule) {
        assertThatCode(() -> rule.check(CLASSES)).doesNotThrowAnyException();
    }
}
