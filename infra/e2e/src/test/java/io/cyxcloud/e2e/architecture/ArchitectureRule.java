package io.cyxcloud.e2e.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * An architecture rule and the packages that it covers. The rule fails if one of them contains no
 * class.
 *
 * @param name a description of the rule
 * @param mustExist package patterns that must each match a class
 * @param rule the ArchUnit check
 */
record ArchitectureRule(String name, List<String> mustExist, ArchRule rule) {
    private static final String PROJECT_PACKAGES = "io.cyxcloud..";

    void check(JavaClasses classes) {
        for (String pattern : mustExist) {
            assertThat(classes.stream().anyMatch(resideInAPackage(pattern)))
                    .as("%s: a class in %s", name, pattern)
                    .isTrue();
        }
        rule.check(classes);
    }

    /** Allows a package to depend only on itself and on the listed project packages. */
    static ArchitectureRule dependsOnlyOn(
            String from, String projectPackages, List<String> allowed) {
        List<String> targets = new ArrayList<>(allowed);
        targets.add(from);
        DescribedPredicate<JavaClass> permitted =
                resideInAnyPackage(targets.toArray(String[]::new))
                        .or(DescribedPredicate.not(resideInAPackage(projectPackages)));
        return new ArchitectureRule(
                from + " depends only on " + targets,
                List.of(from),
                ArchRuleDefinition.classes()
                        .that()
                        .resideInAPackage(from)
                        .should()
                        .onlyDependOnClassesThat(permitted));
    }

    static ArchitectureRule dependsOnlyOn(String from, List<String> allowed) {
        return dependsOnlyOn(from, PROJECT_PACKAGES, allowed);
    }

    /** Forbids dependency cycles between any of the packages below {@code root}. */
    static ArchitectureRule acyclic(String root) {
        return new ArchitectureRule(
                "no package cycles in " + root,
                List.of(root + ".."),
                SlicesRuleDefinition.slices().matching(root + ".(**)").should().beFreeOfCycles());
    }

    /** Forbids clocks, randomness, I/O, logging and frameworks. */
    static ArchitectureRule pure(String pattern) {
        return new ArchitectureRule(
                pattern + " is pure",
                List.of(pattern),
                ArchRuleDefinition.noClasses()
                        .that()
                        .resideInAPackage(pattern)
                        .should(Impurity.touch()));
    }

    /** Restricts the use of {@code types} to the {@code users} packages. */
    static ArchitectureRule confined(String from, List<String> types, List<String> users) {
        return new ArchitectureRule(
                types + " only in " + users,
                List.of(from),
                ArchRuleDefinition.noClasses()
                        .that(
                                resideInAPackage(from)
                                        .and(
                                                DescribedPredicate.not(
                                                        resideInAnyPackage(
                                                                users.toArray(String[]::new)))))
                        .should()
                        .dependOnClassesThat()
                        .resideInAnyPackage(types.toArray(String[]::new)));
    }

    /** Forbids generic package and class names. */
    static ArchitectureRule named(String from) {
        Set<String> forbidden = Set.of("util", "utils", "common", "impl", "service", "dto");
        DescribedPredicate<JavaClass> badPackage =
                DescribedPredicate.describe(
                        "a package called one of " + forbidden,
                        type ->
                                List.of(type.getPackageName().split("\\.", -1)).stream()
                                        .anyMatch(forbidden::contains));
        DescribedPredicate<JavaClass> badName =
                DescribedPredicate.describe(
                        "a generic class name",
                        type ->
                                type.getSimpleName()
                                        .matches("Abstract.*|.*(Manager|Helper|Utils?|Impl)"));
        return new ArchitectureRule(
                "descriptive names in " + from,
                List.of(from),
                ArchRuleDefinition.noClasses()
                        .that()
                        .resideInAPackage(from)
                        .should(ArchCondition.from(badPackage.or(badName))));
    }

    /** Requires a package-info with {@code @NullMarked} in every package that has a class. */
    static ArchitectureRule nullMarked(String from) {
        DescribedPredicate<JavaClass> marked =
                DescribedPredicate.describe(
                        "in a package with @NullMarked",
                        type ->
                                type.getPackage()
                                        .tryGetPackageInfo()
                                        .map(info ->
                                                info.isAnnotatedWith(
                                                        "org.jspecify.annotations.NullMarked"))
                                        .orElse(false));
        return new ArchitectureRule(
                "@NullMarked packages in " + from,
                List.of(from),
                ArchRuleDefinition.classes()
                        .that()
                        .resideInAPackage(from)
                        .should(ArchCondition.from(marked)));
    }
}
