package io.cyxcloud.ingest.erasure;

import io.cyxcloud.ingest.erasure.core.Coder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Finds the erasure coders available on this machine. They are ranked by measured CPU time,
 * compilation included. A calibration at startup would have to compile them all. Thread-safe.
 */
public final class Coders {
    /**
     * The system property that selects a coder: {@code isal}, {@code wide}, {@code narrow} or
     * {@code scalar}. The default, {@code auto}, selects the first of these that is available.
     */
    public static final String PROPERTY = "cyxcloud.rs.kernel";

    private static final String AUTO = "auto";

    private static final List<Coder> AVAILABLE = find(CpuFlags.read());
    private static final Coder CHOSEN = choose(AVAILABLE, System.getProperty(PROPERTY, AUTO));

    private Coders() {}

    /** Returns the available coders, cheapest first. The list is never empty. */
    public static List<Coder> available() {
        return AVAILABLE;
    }

    /** Returns the coder named by {@link #PROPERTY}, or the cheapest by default. */
    public static Coder chosen() {
        return CHOSEN;
    }

    static Coder choose(List<Coder> available, String name) {
        if (name.equals(AUTO)) {
            return available.getFirst();
        }
        return available.stream()
                .filter(coder -> coder.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                PROPERTY
                                        + ": coder '"
                                        + name
                                        + "' is not available on this machine; use one of "
                                        + available.stream()
                                                .map(Coder::name)
                                                .collect(Collectors.joining(", "))));
    }

    static List<Coder> find(CpuFlags flags) {
        List<Coder> coders = new ArrayList<>();
        // The wide kernel saves 0.04 CPU seconds per GiB over ISA-L, but takes seconds to compile.
        IsalLibrary.coder().ifPresent(coders::add);
        if (flags.hasWideByteShuffle()) {
            Coder.wide().ifPresent(coders::add);
        }
        Coder.narrow().ifPresent(coders::add);
        coders.add(Coder.scalar());
        return List.copyOf(coders);
    }
}
