package io.cyxcloud.ingest.erasure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.ingest.erasure.core.Coder;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests coder selection. The tests in {@code core.rs} verify that all coders produce the same
 * bytes.
 */
class CodersTest {
    @Test
    void wideCoderRequires64ByteShuffle() {
        assertThat(names(Coders.find(flags("avx2 avx512f avx512bw avx512_vnni"))))
                .doesNotContain("wide");
        assertThat(names(Coders.find(new CpuFlags(Set.of())))).doesNotContain("wide");
        boolean vectorsOf64Bytes = Coder.wide().isPresent();
        List<Coder> withVbmi = Coders.find(flags("avx2 avx512f avx512bw avx512vbmi avx512_vbmi2"));
        assertThat(names(withVbmi).contains("wide")).isEqualTo(vectorsOf64Bytes);
    }

    @Test
    void coderIsAlwaysAvailableAndSelectableByName() {
        List<Coder> available = Coders.available();
        assertThat(names(available)).contains("narrow", "scalar").doesNotHaveDuplicates();
        assertThat(Coders.choose(available, "auto")).isSameAs(available.getFirst());
        assertThat(Coders.choose(available, "scalar").name()).isEqualTo("scalar");
        assertThatThrownBy(() -> Coders.choose(available, "magic"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(Coders.PROPERTY)
                .hasMessageContaining("narrow, scalar");
    }

    @Test
    @Tag("faults") // needs the Debian package libisal2
    void usesIsalWhenInstalled() {
        assertThat(names(Coders.available())).startsWith("isal");
    }

    private static CpuFlags flags(String names) {
        return CpuFlags.parse("processor\t: 0\nflags\t\t: fpu " + names + " lm\nbugs\t: none\n");
    }

    private static List<String> names(List<Coder> coders) {
        return coders.stream().map(Coder::name).toList();
    }
}
