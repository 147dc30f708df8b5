package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.admin.HttpAdminClient;
import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.s3.auth.core.RequestSigner;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;

/** Rotates the master key and revokes an access key just before a power cut. */
final class KeyChanges {
    private KeyChanges() {}

    static void survivePowerCut(Injection on) throws Exception {
        URI endpoint = on.machine().endpoint();
        String user = "user" + on.random().nextInt(Integer.MAX_VALUE);
        var signer =
                new RequestSigner(
                        TestServer.ROOT.accessKey(),
                        TestServer.ROOT.secret(),
                        null,
                        "us-east-1",
                        HttpAdminClient.SERVICE);
        var keys =
                StaticCredentialsProvider.create(
                        AwsBasicCredentials.create(user, "secret-of-" + user));
        try (AdminClient admin = HttpAdminClient.connect(endpoint, () -> signer);
                TestBucketClient s3 = new TestBucketClient(endpoint, keys, user, 1)) {
            var _ = admin.call(UserApi.CREATE, new UserApi.NewUser(user, null, false));
            var _ =
                    admin.call(
                            UserApi.CREATE_KEY,
                            new UserApi.NewKey(user, user, "secret-of-" + user, null, null, null));
            var _ = on.machine().server().output("keys", "rotate");
            var _ =
                    admin.call(
                            UserApi.UPDATE_KEY,
                            new UserApi.KeyChange(user, AccessKeyStatus.INACTIVE));
            List<String> secrets = secrets(on.disk());

            on.cutPower(() -> assertThat(secrets(on.disk())).isEqualTo(secrets));

            on.cluster().load().awaitRound();
            var _ = on.cluster().awaitStatus(_ -> {}); // the admin API starts after the gateway
            assertThat(admin.call(UserApi.LIST_KEYS, new UserApi.Name(user)).keys())
                    .extracting(UserApi.Key::status)
                    .containsExactly(AccessKeyStatus.INACTIVE);
            assertThat(TestBucketClient.rejection(s3::keys).awsErrorDetails().errorCode())
                    .isEqualTo("InvalidAccessKeyId");
        }
    }

    /** Returns the files that a restart might silently generate again if they were lost. */
    private static List<String> secrets(DiskImage disk) throws IOException {
        List<String> contents = new ArrayList<>();
        for (String file : List.of("keys/master.key", "pki/ca.key", "credentials")) {
            contents.add(
                    HexFormat.of()
                            .formatHex(Files.readAllBytes(disk.root().resolve("cluster/" + file))));
        }
        return contents;
    }
}
