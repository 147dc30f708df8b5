package io.cyxcloud.runtime.process;

/**
 * Loads the Vector API after the JVM has started, as the JDK loads its own agents' modules. With
 * {@code --add-modules}, the JVM prints a warning that no option turns off.
 */
public final class VectorModule {
    private static final String LOADER_PACKAGE = "jdk.internal.module";

    private VectorModule() {}

    /**
     * Loads the module if the launcher has exported the JDK's loader, which it does for commands
     * that run kernels. Call it on the main thread, before any kernel is chosen.
     */
    public static void load() {
        if (!Object.class.getModule().isExported(LOADER_PACKAGE, VectorModule.class.getModule())) {
            return;
        }
        try {
            Class.forName(LOADER_PACKAGE + ".Modules")
                    .getMethod("loadModule", String.class)
                    .invoke(null, "jdk.incubator.vector");
        } catch (ReflectiveOperationException e) {
            System.err.println(
                    "Warning: cannot load the vector kernels (%s). Add --add-modules=jdk.incubator.vector to CYXCLOUD_JAVA_OPTS"
                            .formatted(e));
        }
    }
}
