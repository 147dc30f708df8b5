package io.cyxcloud.s3.protocol.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.cyxcloud.events.value.StorageClass;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StorageClassesTest {
    @Test
    void namesAreStoredAsStandardUnlessTheyAreMapped() {
        StorageClasses classes =
                StorageClasses.of(Map.of("GLACIER", "LOCAL", "EXPRESS_ONEZONE", " COMPACT"));
        assertThat(classes.storedAs("GLACIER")).isEqualTo(StorageClass.LOCAL);
        assertThat(classes.storedAs(classes.checked("EXPRESS_ONEZONE")))
                .isEqualTo(StorageClass.COMPACT);
        assertThat(classes.storedAs("DEEP_ARCHIVE")).isEqualTo(StorageClass.STANDARD);
        assertThat(classes.storedAs("GEO")).isEqualTo(StorageClass.GEO);
        assertThat(classes.storedAs("NO_LONGER_CONFIGURED")).isEqualTo(StorageClass.STANDARD);
    }

    @ParameterizedTest
    @CsvSource({"STANDARD, GEO", "glacier, GEO", "GLACIER, DEEP_ARCHIVE", "GLACIER, ''"})
    void rejectsInvalidMappings(String name, String target) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> StorageClasses.of(Map.of(name, target)))
                .withMessageContaining(name);
    }
}
