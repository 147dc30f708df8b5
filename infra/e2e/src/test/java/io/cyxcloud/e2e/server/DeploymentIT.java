package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.e2e.support.Shell;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/**
 * Runs a release as an operator would: the compose files with the container image, and the commands
 * of the installation guide under systemd. Needs root on Debian, {@code runc}, {@code tini}, {@code
 * skopeo} and systemd. It builds the release, unless {@code -Drelease=DIR} names one.
 */
@Tag("faults")
@Tag("long")
class DeploymentIT {
    private static final Path DEPLOY = Path.of("../dist/deploy");
    private static final Path GUIDE = Path.of("../../docs/operations/install.md");
    private static final Pattern SCRIPT = Pattern.compile("(?s)```sh\n(.*?)\n *```");
    private static final String BUCKET = "first";
    private static final String SECRET = "/etc/cyxcloud/cluster-secret";
    private static final int S3_PORT = 9_000;

    /** One inline and one erasure-coded object. */
    private static final List<Integer> SIZES = List.of(100, 3 << 20);

    private static final String READY =
            "exec 3<>/dev/tcp/127.0.0.1/9000; printf 'GET /readyz HTTP/1.0\\r\\n\\r\\n' >&3;"
                    + " head -n 1 <&3 | grep ' 200 '";

    /** Follows {@code status}, which exits with 1 while a new cluster's log replicas catch up. */
    private static final String OR_DEGRADED = " || test $? = 1";

    /** On a busy host, the first responses may be incomplete. */
    private static final String AWAIT_STATUS =
            "for i in $(seq 20); do cyxcloud status" + OR_DEGRADED + " && exit 0; done; exit 2";

    private static final String PORTABLE =
            """
            rm /opt/cyxcloud/lib/netty-*-linux-*.jar
            systemctl set-environment CYXCLOUD_JAVA_OPTS='-XX:MaxVectorSize=16 -Dcyxcloud.rs.kernel=narrow'
            """;

    @TempDir private static Path directory;
    private static ContainerImage image;
    private static Path distribution;
    private static Path debianPackage;

    @BeforeAll
    static void unpackRelease() throws IOException {
        Path release = release(directory);
        distribution = find(release, "*-linux-*.tar.gz");
        debianPackage = find(release, "*.deb");
        Shell.script("cd $1; sha256sum --check SHA256SUMS", release);
        image = ContainerImage.unpack(find(release, "*-image-*"), directory.resolve("image"));
    }

    /** JUnit would warn about each of the image's symbolic links. */
    @AfterAll
    static void deleteImage() throws IOException {
        Shell.run("rm", "-rf", directory.resolve("image").toString());
    }

    @Test
    void oneMachineKeepsItsDataInANewContainer() throws Exception {
        Path file = DEPLOY.resolve("compose/one-machine.yaml");
        Path volumes = directory.resolve("one");
        try (ComposeProject project = new ComposeProject(image, volumes)) {
            project.up(file);
            Container server = project.service("cyxcloud");
            write(server.url(S3_PORT), TestServer.ROOT, "größe");
            assertThat(server.exec("sh", "-c", AWAIT_STATUS)).contains("RS(2,2)");
            assertThat(server.exec("ldconfig", "-p")).contains("libisal.so.2");

            assertThat(server.stop("TERM")).isZero();
            assertThat(server.output()).doesNotContain("warning:", "Warning:", "WARNING");
        }
        try (ComposeProject project = new ComposeProject(image, volumes)) {
            project.up(file);
            Container server = project.service("cyxcloud");
            verify(server.url(S3_PORT), TestServer.ROOT, "größe");
            assertThat(server.exec("cyxcloud", "ls", "s3://" + BUCKET)).contains("größe");
        }
    }

    @Test
    void aComposeFileForMinioNeedsOnlyAnotherImage() throws Exception {
        try (ComposeProject project = new ComposeProject(image, directory.resolve("replaced"))) {
            project.up(Path.of("src/test/resources/compose/minio.yaml"));
            Container server = project.service("minio");
            var _ = server.exec("cyxcloud", "mb", "s3://" + BUCKET);
            write(server.url(S3_PORT), TestServer.ROOT, "replaced");
            var _ = server.exec("curl", "-f", "localhost:9000/minio/health/live");
            var _ = server.exec("curl", "-f", server.url(9_090).toString());

            assertThat(server.exec("cat", "/proc/1/status"))
                    .contains("Uid:\t10001\t10001\t10001", "CapPrm:\t0000000000000000");
            assertThat(server.exec("find", "/mnt", "-mindepth", "1", "-user", "root")).isEmpty();
            assertThat(server.stop("TERM")).isZero();
        }
    }

    @Test
    void threeMachinesJoinUnattended() throws Exception {
        try (ComposeProject project = new ComposeProject(image, directory.resolve("three"))) {
            project.up(DEPLOY.resolve("compose/three-machines.yaml"));
            Container first = project.service("machine-1");
            write(project.service("machine-2").url(S3_PORT), TestServer.ROOT, "joined");
            verify(project.service("machine-3").url(S3_PORT), TestServer.ROOT, "joined");
            assertThat(first.exec("sh", "-c", AWAIT_STATUS)).contains("RS(3,3)");

            var _ = first.stop("KILL");
            first.start();
            project.awaitHealthy(first);
            verify(first.url(S3_PORT), TestServer.ROOT, "joined");
        }
    }

    @Test
    void anotherUserBuildsTheSamePackage() throws IOException {
        Shell.script(
                """
                work=$(mktemp -d); trap 'rm -r $work' EXIT
                cp -r ../dist/packaging/debian $1 $work; chown -R nobody $work; cd $work; umask 077
                setpriv --reuid nobody --regid nogroup --clear-groups debian/build *.tar.gz again.deb
                cmp again.deb $2
                """,
                distribution,
                debianPackage);
    }

    @Test
    void thePackageUploadsInThreeCommandsAndNeverDeletesData() throws Exception {
        String commands = guide("apt install");
        assertThat(commands).hasLineCount(3).doesNotContain(";", "&", "|");
        String compare = "cyxcloud cat s3://first/NOTICE | cmp - /opt/cyxcloud/NOTICE";
        String pid = "systemctl show --value --property MainPID cyxcloud";
        try (MachineNetwork network = new MachineNetwork();
                SystemdHost host = host("package", network, debianPackage)) {
            host.boot(0);
            String output = host.run(commands);
            String secret = host.run("cat " + SECRET).strip();
            assertThat(output).contains("Back it up").doesNotContain(secret);
            assertThat(host.run("stat -c %U:%a " + SECRET)).isEqualTo("root:600\n");
            assertThat(host.run("cat /run/credentials/cyxcloud.service/cluster-secret"))
                    .contains(secret);
            assertThat(host.run("dpkg --listfiles cyxcloud"))
                    .contains("/usr/share/man/man1/cyxcloud.1.gz", "completions/cyxcloud");
            assertThat(host.run("cat /opt/cyxcloud/NOTICE")).contains("Apache Kafka", "Zstandard");

            String before = host.run(pid);
            assertThat(host.run("mv %1$s saved; dpkg -i *.deb; mv saved %1$s".formatted(SECRET)))
                    .contains("not restarted");
            assertThat(host.run(pid)).isEqualTo(before);
            var _ = host.run("echo '# edited' >> /etc/default/cyxcloud; dpkg -i *.deb; " + compare);
            assertThat(host.run(pid)).isNotEqualTo(before);

            var _ = host.run("dpkg --remove cyxcloud; grep edited /etc/default/cyxcloud");
            assertThat(host.run(pid)).isEqualTo("0\n");
            var _ = host.run("dpkg --purge cyxcloud; test ! -e /opt/cyxcloud");
            var _ = host.run("dpkg -i *.deb; systemctl start cyxcloud; " + compare);
            assertThat(host.run("cat " + SECRET)).contains(secret);
        }
    }

    /** The second machine has the tarball, no native code for Netty, and NEON's vector width. */
    @Test
    void theGuideInstallsTwoMachines() throws Exception {
        try (MachineNetwork network = new MachineNetwork();
                SystemdHost first = host("first", network, debianPackage)) {
            first.boot(4);
            String started = first.run("dpkg -i *.deb\n" + guide("cyxcloud status") + OR_DEGRADED);
            RootCredentials root =
                    RootCredentials.read(copyOut(first, "/run/cyxcloud/*/cluster/credentials"));
            assertThat(started).contains("RS(2,2)");
            var _ = first.run("cyxcloud mb s3://" + BUCKET);
            write(first.url(S3_PORT), root, "installed");

            // The unit's sandbox must let the server see and write a disk that is mounted later.
            var _ = first.run("umount --lazy /mnt/d4");
            first.mountEmptyDisk("/mnt/d4");
            var _ = first.run("chown cyxcloud: /mnt/d4");
            first.await("test -d /mnt/d4/shards");

            try (SystemdHost second = host("second", network, distribution)) {
                second.boot(4);
                var _ = second.run(guide("tar xzf"));
                var _ = second.run(PORTABLE);
                String printed = first.run(guide("join-token"));
                var _ =
                        second.run(
                                "{\n%s\n} <<'END'\n%sEND".formatted(guide("JOIN_TOKEN"), printed));
                verify(second.url(S3_PORT), root, "installed");

                var _ = second.run("systemctl kill --signal KILL cyxcloud");
                second.await("systemctl show cyxcloud | grep -x NRestarts=1; " + READY);
                write(second.url(S3_PORT), root, "restarted");

                assertThat(second.run("systemctl stop cyxcloud; systemctl show cyxcloud").lines())
                        .contains("Result=success");
                assertThat(second.run("find /run/cyxcloud -name '*.key'")).isEmpty();
            }
            assertThat(first.run("systemctl show cyxcloud").lines()).contains("NRestarts=0");
        }
    }

    /** Returns the guide's first script that contains a text. */
    private static String guide(String text) throws IOException {
        return SCRIPT.matcher(Files.readString(GUIDE))
                .results()
                .map(block -> block.group(1))
                .filter(script -> script.contains(text))
                .findFirst()
                .orElseThrow();
    }

    private static SystemdHost host(String name, MachineNetwork network, Path file)
            throws IOException {
        return new SystemdHost(directory.resolve(name), image, network, file);
    }

    private static Path copyOut(SystemdHost host, String file) throws Exception {
        return Files.writeString(
                Files.createTempFile(directory, "copy", ""), host.run("cat " + file));
    }

    static void write(URI endpoint, RootCredentials root, String prefix) {
        try (S3AsyncClient s3 = client(endpoint, root)) {
            for (int size : SIZES) {
                String key = prefix + size;
                AsyncRequestBody body =
                        AsyncRequestBody.fromBytes(TestBucketClient.content(key, size));
                var _ = s3.putObject(put -> put.bucket(BUCKET).key(key), body).join();
            }
        }
        verify(endpoint, root, prefix);
    }

    static void verify(URI endpoint, RootCredentials root, String prefix) {
        try (S3AsyncClient s3 = client(endpoint, root)) {
            for (int size : SIZES) {
                String key = prefix + size;
                byte[] body =
                        s3.getObject(
                                        get -> get.bucket(BUCKET).key(key),
                                        AsyncResponseTransformer.toBytes())
                                .join()
                                .asByteArray();
                assertThat(body).as(key).isEqualTo(TestBucketClient.content(key, size));
            }
        }
    }

    /** Retries for long, because the log's replicas move while machines join. */
    private static S3AsyncClient client(URI endpoint, RootCredentials root) {
        return S3AsyncClient.builder()
                .httpClientBuilder(TestCluster.httpClient())
                .overrideConfiguration(
                        config -> config.retryStrategy(retries -> retries.maxAttempts(10)))
                .endpointOverride(endpoint)
                .region(Region.US_EAST_1)
                .credentialsProvider(
                        StaticCredentialsProvider.create(
                                AwsBasicCredentials.create(root.accessKey(), root.secret())))
                .forcePathStyle(true)
                .build();
    }

    /** Returns the given release, or builds one under a directory. */
    static Path release(Path directory) throws IOException {
        String given = System.getProperty("release");
        Path release = given == null ? directory.resolve("release") : Path.of(given);
        if (given == null) {
            Shell.run(DEPLOY.resolve("release").toString(), "--out", release.toString());
        }
        return release;
    }

    static Path find(Path release, String glob) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(release, glob)) {
            return files.iterator().next().toAbsolutePath();
        }
    }
}
