package io.cyxcloud.perf.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** All cases of {@code cyxcloud bench kernels}. To measure a new kernel, add its family here. */
final class KernelCatalogue {
    private static final List<KernelFamily> FAMILIES =
            List.of(new CodingFamily(), new Blake3Family(), new PipelineFamily());

    private KernelCatalogue() {}

    static List<KernelCase> cases() {
        return FAMILIES.stream().flatMap(family -> family.cases().stream()).toList();
    }

    /** Returns the case with this id. Called in the measuring process. */
    static KernelCase find(String id) {
        return cases().stream()
                .filter(candidate -> candidate.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no kernel '" + id + "'"));
    }

    /** Returns the cases whose id or names contain the text, ignoring case, and their baselines. */
    static List<KernelCase> matching(String filter) {
        String requested = filter.toLowerCase(Locale.ROOT);
        List<KernelCase> all = cases();
        List<KernelCase> direct =
                all.stream().filter(candidate -> contains(candidate, requested)).toList();
        List<KernelCase> matching = new ArrayList<>(all);
        matching.removeIf(candidate ->
                !direct.contains(candidate)
                        && !(candidate.baseline()
                                && direct.stream().anyMatch(candidate::isSameTask)));
        return matching;
    }

    private static boolean contains(KernelCase candidate, String requested) {
        String names = candidate.task() + " " + candidate.size() + " " + candidate.kernel();
        return candidate.id().contains(requested)
                || names.toLowerCase(Locale.ROOT).contains(requested);
    }
}
