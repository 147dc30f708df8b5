package io.cyxcloud.server.roles;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.server.backup.core.LogId;
import java.util.List;
import org.junit.jupiter.api.Test;

class EmptyLogGuardTest {
    private static final LogId NEW = new LogId(0, "new");
    private static final LogId OLD = new LogId(2, "old");

    @Test
    void refusesANewLogOverTheBackupOfAnother() {
        assertThat(EmptyLogGuard.refusal(NEW, List.of(NEW, OLD)).orElseThrow())
                .contains("cyxcloud log recover --log 000002-old");
    }

    @Test
    void acceptsItsOwnGenerationsAndARestoredLog() {
        assertThat(EmptyLogGuard.refusal(NEW, List.of(NEW, new LogId(1, "new")))).isEmpty();
        assertThat(EmptyLogGuard.refusal(new LogId(3, "new"), List.of(OLD))).isEmpty();
    }
}
