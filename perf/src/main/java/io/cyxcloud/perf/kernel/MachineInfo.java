package io.cyxcloud.perf.kernel;

import io.cyxcloud.ingest.erasure.Coders;
import io.cyxcloud.perf.measure.Processor;
import java.util.LinkedHashMap;
import java.util.Map;
import jdk.incubator.vector.VectorShape;

/**
 * Describes the machine that ran the benchmark.
 *
 * @param coder the erasure coder that the data path selects on it
 */
record MachineInfo(String processor, String jvm, int vectorBits, String coder) {
    static MachineInfo current() {
        return new MachineInfo(
                Processor.name(),
                "Java " + Runtime.version(),
                VectorShape.preferredShape().vectorBitSize(),
                Coders.chosen().name());
    }

    String text() {
        return "%s, %s, vectors of %d bits, coder %s, one thread"
                .formatted(processor, jvm, vectorBits, coder);
    }

    Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("processor", processor);
        fields.put("jvm", jvm);
        fields.put("vectorBits", vectorBits);
        fields.put("coder", coder);
        return fields;
    }
}
