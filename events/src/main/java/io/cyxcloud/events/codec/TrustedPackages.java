package io.cyxcloud.events.codec;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.avro.util.ClassSecurityValidator;

/**
 * Registers the packages of the generated classes with Avro, which instantiates only trusted
 * classes. No other package is added. The setting is process-wide.
 */
final class TrustedPackages {
    private static final Set<String> NAMES = ConcurrentHashMap.newKeySet();

    static {
        ClassSecurityValidator.setGlobal(
                ClassSecurityValidator.composite(
                        ClassSecurityValidator.getGlobal(),
                        type -> NAMES.contains(type.getPackageName())));
    }

    private TrustedPackages() {}

    static void add(String packageName) {
        NAMES.add(packageName);
    }
}
