package io.cyxcloud.perf.compare;

/** How a CyxCloud cluster is divided into processes. */
enum Layout {
    /** The default of {@code cyxcloud dev}: every role except the broker in one process. */
    ONE_PROCESS,
    /** One process per role and node, connected by TCP with mutual TLS. */
    PROCESSES
}
