package io.cyxcloud.runtime.config.sections;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.cyxcloud.runtime.config.CyxConfig;
import java.lang.management.ManagementFactory;

/** Resolves the defaults of the {@code ingest} configuration section. */
public final class IngestSection {
    private static final long DEFAULT_BYTES_IN_FLIGHT_MAX = 192L << 20;

    private IngestSection() {}

    /** Returns the budget for request bodies. The default leaves memory for repair and sockets. */
    public static long bytesInFlightMax(CyxConfig.Ingest config) {
        long configured = config.bytesInFlightMax().bytes();
        if (configured > 0) {
            return configured;
        }
        long direct = directBytesMax();
        return direct >= 2 * DEFAULT_BYTES_IN_FLIGHT_MAX ? DEFAULT_BYTES_IN_FLIGHT_MAX : direct / 4;
    }

    private static long directBytesMax() {
        var vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        long bytes = Long.parseLong(vm.getVMOption("MaxDirectMemorySize").getValue());
        return bytes > 0 ? bytes : Runtime.getRuntime().maxMemory();
    }
}
