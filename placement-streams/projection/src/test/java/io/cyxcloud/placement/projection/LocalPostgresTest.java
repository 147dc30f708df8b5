package io.cyxcloud.placement.projection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalPostgresTest {
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);

    @Test
    void prefersNewestDebianServerThenPath(@TempDir Path root) throws IOException {
        Path debian = root.resolve("debian");
        Path other = install(root.resolve("other"));
        String path = root.resolve("absent") + ":" + other;
        assertThat(LocalPostgres.findPrograms(debian, path)).isEqualTo(other);

        install(debian.resolve("9/bin"));
        Path newest = install(debian.resolve("15/bin"));
        Files.createDirectories(debian.resolve("17/bin")); // only the client is installed
        assertThat(LocalPostgres.findPrograms(debian, path)).isEqualTo(newest);
    }

    @Test
    void explainsHowToInstall(@TempDir Path empty) {
        assertThatThrownBy(() -> LocalPostgres.findPrograms(empty, empty.toString()))
                .hasMessageContaining("apt-get install postgresql");
    }

    @Test
    @Tag("faults") // needs PostgreSQL
    void reportsPortInUseAndKeepsDataAcrossRestarts(@TempDir Path directory) throws Exception {
        int port;
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                LocalPostgres postgres = LocalPostgres.start(directory, taken.getLocalPort())) {
            port = taken.getLocalPort();
            assertThatThrownBy(() -> await().atMost(WAIT_MAX).until(postgres::isReady))
                    .hasMessageContaining("PostgreSQL exited")
                    .hasMessageContaining("postgres.log");
        }
        for (String sql : List.of("create table kept ()", "select * from kept")) {
            try (var _ = startReady(directory, port)) {
                execute(port, sql);
            }
            assertThat(directory.resolve("files/postmaster.pid")).doesNotExist();
        }
    }

    /** Starts a server and waits until it accepts connections. */
    static LocalPostgres startReady(Path directory, int port) throws IOException {
        LocalPostgres postgres = LocalPostgres.start(directory, port);
        await().atMost(WAIT_MAX).until(postgres::isReady);
        return postgres;
    }

    private static void execute(int port, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(LocalPostgres.jdbcUrl(port));
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static Path install(Path bin) throws IOException {
        Files.createDirectories(bin);
        for (String program : List.of("initdb", "postgres")) {
            Files.createFile(
                    bin.resolve(program),
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwx------")));
        }
        return bin;
    }
}
