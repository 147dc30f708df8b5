package io.cyxcloud.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.tools.transfer.S3Connection;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AwsSettingsTest {
    @TempDir private Path home;

    private AwsSettings settings(@Nullable String profile, Map<String, String> variables)
            throws IOException {
        Files.writeString(
                home.resolve("config"),
                "[profile p]\nendpoint_url=http://p\nregion=rp\naws_access_key_id=k\naws_secret_access_key=s\naws_session_token=t\n[profile bare]\nregion=r\n");
        Map<String, String> all = new HashMap<>(variables);
        all.putAll(Map.of("HOME", home.toString(), "AWS_CONFIG_FILE", "~/config"));
        return new AwsSettings(new AwsSettings.Given(null, profile, null, null), all);
    }

    @Test
    void environmentWinsOverProfile() throws IOException {
        assertThat(settings(null, Map.of()).endpoint()).isEmpty();
        assertThat(settings(null, Map.of("AWS_PROFILE", "p")).endpoint())
                .contains(URI.create("http://p"));
        Map<String, String> both =
                Map.of("AWS_ENDPOINT_URL", "http://e", "AWS_ENDPOINT_URL_S3", "http://s");
        assertThat(settings("p", both).endpoint()).contains(URI.create("http://s"));
        assertThat(settings("p", AwsSettings.profileOnly(both)).endpoint())
                .contains(URI.create("http://p"));
    }

    @Test
    void anIncompleteSelectionNeverMeansTheLocalCluster() {
        assertThatThrownBy(() -> settings(null, Map.of("AWS_PROFILE", "bare")).endpoint())
                .hasMessageContaining("has no endpoint_url");
        for (String name : List.of("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL", "AWS_PROFILE")) {
            assertThatThrownBy(() -> settings(null, Map.of(name, "")).endpoint())
                    .hasMessageContaining(name + " is empty");
        }
    }

    @Test
    void anEndpointHasNothingAfterItsAddress() throws IOException {
        assertThat(settings(null, Map.of("AWS_ENDPOINT_URL", "http://e:1/")).endpoint())
                .isPresent();
        for (String url : List.of("http://e/bucket", "http://e//", "http://e?a", "http://e/#a")) {
            assertThatThrownBy(() -> settings(null, Map.of("AWS_ENDPOINT_URL", url)).endpoint())
                    .hasMessageContainingAll("AWS_ENDPOINT_URL", "without a user, bucket or path");
        }
        assertThatThrownBy(() ->
                        settings(null, Map.of("AWS_ENDPOINT_URL", "http://u:secret@e")).endpoint())
                .hasMessageContaining("'http://...@e'");
    }

    @Test
    void readsProfileAndRejectsUnknownOne() throws IOException {
        S3Connection connection = settings("p", Map.of()).connection(URI.create("http://p"));
        assertThat(connection.region()).isEqualTo("rp");
        assertThat(connection.credentials().resolveCredentials())
                .hasFieldOrPropertyWithValue("sessionToken", "t");
        assertThatThrownBy(() -> settings("q", Map.of())).hasMessageContaining("no profile 'q'");
    }
}
