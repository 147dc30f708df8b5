package io.cyxcloud.e2e.architecture;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Defines the types and calls that a pure package must not use: anything whose result is not a
 * function of its arguments.
 */
final class Impurity {
    private static final List<String> PACKAGES =
            List.of(
                    "java.io.",
                    "java.nio.file.",
                    "java.nio.channels.",
                    "java.net.",
                    "java.util.logging.",
                    "org.slf4j.",
                    "org.apache.kafka.",
                    "io.netty.",
                    "io.vertx.",
                    "org.rocksdb.");

    private static final Set<String> TYPES =
            Set.of(
                    "java.util.Random",
                    "java.util.concurrent.ThreadLocalRandom",
                    "java.security.SecureRandom",
                    "java.time.Clock",
                    "java.time.InstantSource",
                    "java.util.Timer",
                    "java.lang.ProcessBuilder");

    /**
     * Exceptions within the banned packages. A Path, for example, is only a name and performs no
     * I/O.
     */
    private static final Set<String> HARMLESS =
            Set.of(
                    "java.nio.file.Path",
                    "java.io.Serializable",
                    "java.io.ByteArrayInputStream", // Only wraps an array.
                    "java.io.IOException",
                    "java.io.UncheckedIOException",
                    "java.io.EOFException");

    private static final Set<String> CALLS =
            Set.of(
                    "java.lang.System.currentTimeMillis",
                    "java.lang.System.nanoTime",
                    "java.lang.Math.random",
                    "java.lang.Thread.sleep",
                    "java.util.UUID.randomUUID");

    /** Results that differ between machines, runs or JDKs, as the owner and name of a member. */
    private static final Pattern LOCAL =
            Pattern.compile(
                    String.join(
                            "|",
                            "java.lang.(System.(?!arraycopy).*|Runtime\\..*|(Object|Enum|Record).hashCode)",
                            "java.lang.Math.(random|log.*|exp.*|cbrt)",
                            "java.lang.Character.(is(Letter|Digit|Alpha|Defined|Upper|Lower).*|getType)",
                            "java.util.(Objects.hash.*|Collections.shuffle|UUID.randomUUID|(Identity|Weak)HashMap.*)",
                            "java\\..*(Random.*|parallel.*|getDefault|systemDefault.*|defaultCharset|\\.now)",
                            "java.text.*"));

    private Impurity() {}

    /** Unlike {@link #touch}, this also suits the classes that connect a fold to its store. */
    static DescribedPredicate<JavaAccess<?>> localInput() {
        return DescribedPredicate.describe(
                "the result depends on the machine, the run or the JDK",
                access -> {
                    JavaClass owner = access.getTargetOwner();
                    return LOCAL.matcher(owner.getName() + "." + access.getName()).matches()
                            || (access.getName().equals("hashCode")
                                    && (owner.isEnum() || owner.isRecord()));
                });
    }

    static ArchCondition<JavaClass> touch() {
        return new ArchCondition<>("touch a clock, randomness, I/O, a logger or a framework") {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
                    if (isImpure(dependency.getTargetClass().getBaseComponentType().getName())) {
                        events.add(
                                SimpleConditionEvent.satisfied(type, dependency.getDescription()));
                    }
                }
                for (JavaAccess<?> access : type.getAccessesFromSelf()) {
                    if (isImpureCall(access.getTarget())) {
                        events.add(SimpleConditionEvent.satisfied(type, access.getDescription()));
                    }
                }
            }
        };
    }

    private static boolean isImpure(String name) {
        return TYPES.contains(name)
                || (!HARMLESS.contains(name) && PACKAGES.stream().anyMatch(name::startsWith));
    }

    private static boolean isImpureCall(AccessTarget target) {
        String owner = target.getOwner().getName();
        return CALLS.contains(owner + "." + target.getName())
                || (owner.startsWith("java.time.") && target.getName().equals("now"));
    }
}
