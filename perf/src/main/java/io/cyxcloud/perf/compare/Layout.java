package io.cyxcloud.perf.compare;

/** How the roles of a CyxCloud server reach its storage nodes. */
enum Layout {
    /** By calls within the process, which is the default. */
    DIRECT,
    /** Over TCP with mutual TLS, like the nodes of another machine. */
    TCP
}
