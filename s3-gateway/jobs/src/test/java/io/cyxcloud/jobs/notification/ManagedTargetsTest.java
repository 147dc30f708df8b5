package io.cyxcloud.jobs.notification;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.jobs.engine.JobSecrets;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.s3.notification.TargetAddress;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManagedTargetsTest {
    private static final String URL = "https://h/hidden";

    private final JobStore store = new JobStore(new InMemoryPlacement().metadata());
    private ManagedTargets targets;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        targets =
                new ManagedTargets(
                        store, new JobSecrets(FileKeyProvider.open(directory.resolve("kek"))));
    }

    @Test
    void putIsIdempotentAndADryRunChangesNothing() {
        assertThat(targets.put("a", URL, "t", true)).isTrue();
        assertThat(targets.remove("a")).isFalse();
        assertThat(targets.put("a", URL, "t", false)).isTrue();
        assertThat(targets.put("a", URL, "t", false)).isFalse();
        assertThat(targets.put("a", URL, "", false)).isTrue();
        assertThat(targets.put("a", URL, "", true)).isFalse();
        assertThat(targets.remove("a")).isTrue();
        assertThat(targets.list()).isEmpty();
    }

    @Test
    void secretsAreEncryptedAndSurviveARewrap() {
        targets.put("a", URL, "hidden", false);
        assertThat(
                        store.update("notification/a", targets.secrets()::rewrap)
                                .orElseThrow()
                                .toString())
                .doesNotContain("hidden");
        assertThat(targets.find("a"))
                .contains(new TargetAddress.Webhook(URI.create(URL), "hidden"));
        assertThat(targets.list()).isEqualTo(Map.of("a", "https://h"));
        assertThat(store.list("", "", true)).as("jobs to run").isEmpty();
    }

    @Test
    void rejectsInvalidTargetsAndTooMany() {
        assertThatThrownBy(() -> targets.put("a/b", URL, "", true)).hasMessageContaining("name");
        assertThatThrownBy(() -> targets.put("a", URL, "x\ny", true)).hasMessageContaining("ASCII");
        assertThatThrownBy(() -> targets.put("a", "kafka:t", "t", true))
                .hasMessageContaining("token");
        for (int i = 0; i < ManagedTargets.COUNT_MAX; i++) {
            targets.put("t" + i, URL, "", false);
        }
        assertThatThrownBy(() -> targets.put("a", URL, "", true))
                .hasMessageContaining("remove one");
    }
}
