package io.cyxcloud.perf.kernel;

import java.util.List;

/** A group of related kernels, in display order. */
interface KernelFamily {
    List<KernelCase> cases();
}
