package io.cyxcloud.perf.compare;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FootprintTest {
    @Test
    void judgesEachFigureByItsOwnTarget() {
        Footprint baseline = new Footprint(18, 24, 1100, 2, 3.3, 6);

        assertThat(new Footprint(6, 4, 500, 1, 1, 1).report(baseline))
                .contains(
                        "| restart until the first PUT | 18.0 s | 6.0 s | 0.33 | 1/3, met |",
                        "| idle CPU | 24.0% of a core | 4.0% of a core | 0.17 | 1/8, missed |",
                        "| idle resident memory | 1100 MiB | 500 MiB | 0.45 | 1/2, met |");
    }
}
