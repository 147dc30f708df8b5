package io.cyxcloud.placement.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.placement.object.core.Given;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class RowOwnersTest {
    @Test
    void everyDocumentedTableHasARuleAndMovesIfItNamesAKey() throws IOException {
        Path source = Path.of("src/main/java/io/cyxcloud/placement/object/ObjectKeys.java");
        var tables = Pattern.compile("\\* '([^x])' {2}(.{42})").matcher(Files.readString(source));
        assertThat(tables.results())
                .hasSizeGreaterThan(40)
                .allSatisfy(table -> {
                    var row =
                            ObjectKeys.ofKey(
                                    table.group(1).charAt(0), Given.BUCKET, "k".repeat(20));
                    assertThat(RowOwners.of(row, 2) >= 0)
                            .as(table.group())
                            .isEqualTo(table.group(2).matches(".* (escaped-)?key.*"));
                });
    }
}
