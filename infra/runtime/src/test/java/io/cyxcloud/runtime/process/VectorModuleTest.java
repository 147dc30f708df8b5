package io.cyxcloud.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.cyxcloud.shardstore.hash.Jit;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class VectorModuleTest {
    @Test
    void theCompilerSupportsVectorsAndNothingIsPrinted() throws Exception {
        Process jvm =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--add-exports=java.base/jdk.internal.module=ALL-UNNAMED",
                                "-XX:+UnlockExperimentalVMOptions",
                                "-cp",
                                System.getProperty("java.class.path"),
                                VectorModuleTest.class.getName())
                        .redirectErrorStream(true)
                        .start();
        assertThat(jvm.getInputStream()).hasContent("true true");
    }

    public static void main(String[] arguments) {
        VectorModule.load();
        var options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        System.out.println(
                Jit.compilesVectors()
                        + " "
                        + options.getVMOption("EnableVectorSupport").getValue());
    }
}
