package io.cyxcloud.admin.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what is checked without a cluster. */
class SetupTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ''                                                       | expected buckets, users
                    bucket: {}                                               | :1: bucket: unknown key
                    buckets: [abc]                                           | expected keys with values
                    buckets: {A_B: {}}                                       | lower-case
                    buckets: {abc: {}, abc: {}}                              | Duplicate
                    buckets: {}\\n---\\nusers: {}                            | :3: expected only one
                    buckets: {abc: &a {}, def: *a}                           | aliases
                    buckets: {abc: {public: no}}                             | abc.public
                    buckets: {abc: {objectLock: true, versioning: false}}    | needs versioning
                    buckets: {abc: {quota: {size: much}}}                    | expected a size
                    buckets: {abc: {lifecycle: [{expireDays: 010}]}}         | ambiguous
                    buckets: {abc: {lifecycle: [{expireDays: 0}]}}           | positive
                    buckets: {abc: {lifecycle: [{prefix: , expireDays: 1}]}} | prefix: expected text
                    buckets: {abc: {lifecycle: }}                            | expected a list
                    buckets: {abc: {cors: [{origins: [a], methods: [GO]}]}}  | Unsupported method
                    buckets: {abc: {public: true, policy: {}}}               | either public or policy
                    buckets: {abc: {policy: ""}}                             | abc.policy
                    policies: {p: {Statement: [{Effect: Maybe}]}}            | policies.p
                    policies: {read-only: {}}                                | built-in
                    encryptionKeys: [a b]                                    | expected a name
                    users: {a b: {}}                                         | expected a name
                    targets: {t: {address: "ftp://hidden"}}                  | expected http
                    targets: {t: {address: ""}}                              | is empty
                    """)
    void rejects(String yaml, String message) {
        assertThatThrownBy(() -> read(yaml.replace("\\n", "\n")))
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("hidden");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    secret: 12345678                      | quotes
                    secret: 1234567e8                     | quotes
                    secret: hidden                        | 8 to 128
                    secret: *hidden-text                  | aliases
                    secret: !hidden text                  | tags
                    secret: "hidden-text                  | invalid YAML
                    secret:hidden-text                    | unknown key
                    secret: "${hidden_text}"              | not expanded
                    secret: {env: UNSET}                  | UNSET is not set
                    secret: {file: missing}               | cannot read
                    secret: hidden-text, expires: soon    | expected a time
                    secret: hidden-text}, {accessKey: abc | declared twice
                    """)
    void rejectsAKeyWithoutShowingItsSecret(String fields, String message) {
        rejects("users: {u: {keys: [{accessKey: abc, " + fields + "}]}}", message);
    }

    @Test
    void reportsEveryProblemWithItsLine() {
        assertThatThrownBy(() ->
                        read(
                                "buckets:\n  abc:\n    versoning: true\nusers:\n  u:\n    keys:\n    - {}"))
                .hasMessageContainingAll(
                        "setup.yaml:3: buckets.abc.versoning: unknown key",
                        "setup.yaml:7: users.u.keys.0.secret: is required");
    }

    @Test
    void readsSecretsFromFilesAndVariables() throws IOException {
        Files.writeString(directory.resolve("secret"), "first\n");
        Path file = Files.writeString(directory.resolve("f"), "[{file: secret}, {env: V}, '007']");
        assertThat(SetupNode.read(file, Map.of("V", "second")).items())
                .extracting(SetupNode::secret)
                .containsExactly("first", "second", "007");
    }

    @Test
    void aRuleCanAskForMiniosMessages() throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("f"),
                        "notifications: [{target: t, events: ['s3:ObjectCreated:*'], minioFormat: true}]");
        assertThat(BucketDocuments.of(SetupNode.read(file, Map.of())).get("notification"))
                .contains("arn:minio:sqs::t:webhook");
    }

    private Setup read(String yaml) throws IOException {
        return Setup.read(Files.writeString(directory.resolve("setup.yaml"), yaml), Map.of());
    }
}
