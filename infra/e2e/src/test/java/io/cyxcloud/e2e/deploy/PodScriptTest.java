package io.cyxcloud.e2e.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.e2e.support.Shell;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.machine.disk.ClusterSecret;
import io.cyxcloud.machine.disk.DiskLabel;
import io.cyxcloud.machine.disk.DiskSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the script of the chart's pods, with stand-ins for curl and the server. */
class PodScriptTest {
    private static final String RUN =
            """
            curl() { echo "$RESPONSE"; }; export -f curl
            printf '#!/bin/sh\\necho "$@"' >$1/cyxcloud; chmod +x $1/cyxcloud; touch $1/token
            export PATH=$1:$PATH SERVICE_ACCOUNT_DIRECTORY=$1 POD_NAME=$2 RESPONSE=$3
            KUBERNETES_SERVICE_HOST=api KUBERNETES_SERVICE_PORT=443 ../dist/deploy/container/pod $4 url $1/disk --peer=peers
            """;
    private static final String JOINS = "server --join peers /";

    private final Path directory;

    PodScriptTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void onlyTheRecordedFounderStartsACluster() throws IOException {
        Path disk = directory.resolve("disk");
        Files.createDirectories(disk.resolve("lost+found"));
        assertThat(run("cyx-10", "200", "start")).contains(JOINS);
        assertThat(run("cyx-0", "422", "start")).contains(JOINS);
        assertThat(run("cyx-0", "1", "start")).as("a peer has accepted").contains(JOINS);
        for (String status : List.of("000", "403", "404", "500")) {
            assertThatThrownBy(() -> run("cyx-0", status, "start"))
                    .hasMessageContaining("cannot tell");
        }
        String claimed = Files.readString(disk.resolve("cluster/machine-id")).strip();
        try (DiskSet interrupted = DiskSet.open(List.of(disk), List.of(), ClusterSecret.NONE)) {
            assertThat(interrupted.reserveMachineId(List.of())).hasToString(claimed);
        }
        assertThat(run("cyx-0", "200", "start")).startsWith("server /");
        assertThat(disk.resolve("cluster/machine-id")).hasContent(claimed);
        Files.createFile(disk.resolve(DiskLabel.FILE_NAME));
        assertThat(run("cyx-0", "000", "start")).contains(JOINS);
    }

    @Test
    void aFullServerIsReadyButOneThatCatchesUpIsNot() throws IOException {
        String full = "gateway: " + IngestException.disksFull(1).getMessage();
        for (String response : List.of("ready", full, full + "\nsetup: has not started")) {
            assertThat(run("cyx-0", response, "ready")).contains(response);
        }
        for (String response :
                List.of(
                        "",
                        "setup: has not started",
                        "gateway: has stopped",
                        full + "\nrejoin: behind")) {
            assertThatThrownBy(() -> run("cyx-0", response, "ready"))
                    .isInstanceOf(AssertionError.class);
        }
    }

    private String run(String pod, String response, String action) throws IOException {
        return Shell.output("bash", "-c", RUN, "bash", directory.toString(), pod, response, action);
    }
}
