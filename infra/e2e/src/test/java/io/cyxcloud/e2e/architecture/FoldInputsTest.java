package io.cyxcloud.e2e.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that only the log decides what a fold derives. */
class FoldInputsTest {
    private static final String REPLAYED =
            "placement.(bucket|chunk|identity|object|row|(clock|lifecycle).core)|events.(bucket|chunk|identity|job|notification|object|value)";
    private static final String OTHERS =
            "(placement.(membership|projection|selection|checkpoint)|repair|billing.\\w+|backup.\\w+).core";
    private static final List<String> MODULES =
            List.of(
                    "events",
                    "placement-streams/client",
                    "placement-streams/server",
                    "placement-streams/projection",
                    "placement-streams/backup",
                    "repair-streams",
                    "infra/billing");
    private static final Path CONSTANTS = Path.of("src/test/resources/fold-constants.txt");

    @Test
    void noFoldReadsALocalInput() {
        var rule = noClasses().should().accessTargetWhere(Impurity.localInput());
        rule.check(classes(REPLAYED + "|" + OTHERS));
        assertThat(
                        rule.evaluate(new ClassFileImporter().importClasses(Local.class))
                                .getFailureReport()
                                .getDetails())
                .hasSize(4);
    }

    /** A recorded cluster reaches few limits, so its replay would not notice a changed one. */
    @Test
    void limitsAndDefaultsKeepTheirValues() throws Exception {
        Set<String> lines = new TreeSet<>();
        for (JavaClass type : classes(REPLAYED)) {
            for (Field field : type.reflect().getDeclaredFields()) {
                if (Modifier.isStatic(field.getModifiers())
                        && Set.of(int.class, long.class, Pattern.class, GarbageLimits.class)
                                .contains(field.getType())) {
                    field.setAccessible(true);
                    lines.add(type.getSimpleName() + "." + field.getName() + " " + field.get(null));
                }
            }
        }
        if (Boolean.getBoolean("constants.accept")) {
            Files.write(CONSTANTS, lines);
        }
        assertThat(lines)
                .as("see 'Changing a rule' in CONTRIBUTING.md")
                .containsExactlyElementsOf(Files.readAllLines(CONSTANTS));
    }

    /** Returns production classes, except the views and scans that only serve queries. */
    private static JavaClasses classes(String packages) {
        Pattern files =
                Pattern.compile(
                        "io/cyxcloud/("
                                + packages
                                + ")/(?!\\w+(View|(?<!Trim|Clone)Scan)\\b)[\\w/]+");
        return new ClassFileImporter()
                .withImportOption(location -> {
                    var name = files.matcher(location.asURI().toString());
                    return name.find()
                            && MODULES.stream()
                                    .anyMatch(module ->
                                            Files.exists(
                                                    Path.of(
                                                            "../..",
                                                            module,
                                                            "src/main/java",
                                                            name.group() + ".java")));
                })
                .importPackages("io.cyxcloud");
    }

    static final class Local {
        final List<?> inputs =
                List.of(
                        ZoneId.systemDefault(),
                        System.getenv(),
                        Thread.State.NEW.hashCode(),
                        new SplittableRandom(1));
    }
}
