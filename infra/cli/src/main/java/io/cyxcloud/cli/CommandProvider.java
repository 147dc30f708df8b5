package io.cyxcloud.cli;

/**
 * Adds a subcommand to {@code cyxcloud}. Providers are loaded with {@link java.util.ServiceLoader},
 * so modules that nothing may depend on, such as the benchmarks, can contribute commands.
 */
public interface CommandProvider {
    /**
     * Returns an instance of a class whose picocli {@code @Command} has a name and a description.
     */
    Object command();
}
