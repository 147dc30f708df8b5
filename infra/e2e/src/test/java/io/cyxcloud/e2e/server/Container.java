package io.cyxcloud.e2e.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.e2e.support.Shell;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A container under {@code runc}, the runtime that Docker uses. It has Docker's namespaces, mounts
 * and capabilities, but no seccomp filter. Its file system outlives a stop. Needs root. For one
 * thread.
 */
final class Container implements AutoCloseable {
    private static final String SPECIFICATION =
            """
            {"ociVersion": "1.0.2", "root": {"path": "root"},
             "process": {"cwd": "/", "user": {"uid": 0, "gid": 0},
              "env": ["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"]},
             "mounts": [
              {"destination": "/proc", "type": "proc", "source": "proc"},
              {"destination": "/dev", "type": "tmpfs", "source": "tmpfs", "options": ["mode=755"]},
              {"destination": "/dev/pts", "type": "devpts", "source": "devpts",
               "options": ["newinstance", "ptmxmode=0666"]},
              {"destination": "/dev/shm", "type": "tmpfs", "source": "shm", "options": ["noexec"]},
              {"destination": "/sys", "type": "sysfs", "source": "sysfs", "options": ["ro"]}],
             "linux": {
              "resources": {"devices": [{"allow": false, "access": "rwm"}]},
              "namespaces": [{"type": "pid"}, {"type": "ipc"}, {"type": "uts"}, {"type": "mount"},
               {"type": "cgroup"}],
              "readonlyPaths": ["/proc/sys", "/proc/sysrq-trigger"]}}
            """;

    private static final List<String> CAPABILITIES =
            List.of(
                    "CAP_CHOWN",
                    "CAP_DAC_OVERRIDE",
                    "CAP_FOWNER",
                    "CAP_FSETID",
                    "CAP_KILL",
                    "CAP_SETGID",
                    "CAP_SETUID",
                    "CAP_SETPCAP",
                    "CAP_SYS_CHROOT");

    private final String name;
    private final Path bundle;
    private final String address;
    private final ObjectNode specification;
    private @Nullable Process process;

    /** Creates a container in a new directory, with its own address and copy of the image. */
    Container(Path bundle, ContainerImage image, MachineNetwork network) throws IOException {
        this.name = String.valueOf(bundle.getFileName());
        this.bundle = Files.createDirectories(bundle);
        // Hard links are enough, because nothing here changes an existing file in place.
        Shell.run("cp", "-al", image.root().toString(), path("/").toString());
        String namespace = network.addMachine();
        this.address = network.assignAddress(namespace);
        Files.deleteIfExists(path("/etc/hosts"));
        Files.writeString(
                path("/etc/hosts"), "127.0.0.1 localhost\n%s %s\n".formatted(address, name));
        Files.deleteIfExists(path("/etc/resolv.conf"));
        Files.writeString(path("/etc/resolv.conf"), "nameserver 127.0.0.1\n");
        specification = (ObjectNode) Json.MAPPER.readTree(SPECIFICATION);
        specification.put("hostname", name);
        // A relative path stays inside the limits of this process's control groups.
        specification.withObject("/linux").put("cgroupsPath", namespace);
        specification
                .withArray("/linux/namespaces")
                .addObject()
                .put("type", "network")
                .put("path", "/run/netns/" + namespace);
        setVariable("HOSTNAME", name);
        image.words("/Env").forEach(specification.withArray("/process/env")::add);
        Runtime.getRuntime().addShutdownHook(new Thread(this::abandon));
    }

    /** Returns the host's path of a file in the container's root file system. */
    Path path(String inside) {
        return Path.of(bundle + "/root" + inside);
    }

    URI url(int port) {
        return URI.create("http://" + address + ":" + port);
    }

    void setVariable(String variable, String value) {
        specification.withArray("/process/env").add(variable + "=" + value);
    }

    void bind(Path source, String destination, String mode) {
        mount("bind", source.toString(), destination, "bind", mode);
    }

    void mount(String type, String source, String destination, String... options) {
        specification
                .withArray("/mounts")
                .add(
                        json(
                                Map.of(
                                        "type", type,
                                        "source", source,
                                        "destination", destination,
                                        "options", List.of(options))));
    }

    /** Limits the memory, and allows no swap. */
    void limitMemory(long bytes) {
        specification.withObject("/linux/resources/memory").put("limit", bytes).put("swap", bytes);
    }

    /** Runs a command as root, as an engine does by default. */
    void runIn(String directory, List<String> command) {
        mount("cgroup", "cgroup", "/sys/fs/cgroup", "ro");
        specification.withObject("/process").put("cwd", directory);
        setProcess(command, CAPABILITIES);
    }

    /** Runs a command without capabilities, on a read-only root file system. */
    void runRestricted(String directory, List<String> command, int user, int group) {
        runIn(directory, command);
        setProcess(command, List.of());
        specification.withObject("/root").put("readonly", true);
        specification.withObject("/process").put("noNewPrivileges", true);
        specification.withObject("/process/user").put("uid", user).put("gid", group);
    }

    boolean isRunning() {
        return process != null && process.isAlive();
    }

    /** Runs an init system, which may mount file systems and create control groups. */
    void runInit(List<String> command) {
        mount("cgroup", "cgroup", "/sys/fs/cgroup", "rw");
        setProcess(
                command, Stream.concat(CAPABILITIES.stream(), Stream.of("CAP_SYS_ADMIN")).toList());
    }

    private void setProcess(List<String> command, List<String> capabilities) {
        ObjectNode started = specification.withObject("/process");
        for (String set : List.of("bounding", "effective", "permitted")) {
            started.withObject("/capabilities").set(set, json(capabilities));
        }
        started.set("args", json(command));
    }

    /** Starts the container, and returns at once. */
    void start() throws IOException {
        TestServer.report("starting " + name);
        Json.MAPPER.writeValue(bundle.resolve("config.json").toFile(), specification);
        process =
                runc("run", "--bundle", bundle.toString(), name)
                        .redirectOutput(Redirect.appendTo(bundle.resolve("output").toFile()))
                        .start();
    }

    /** Repeats a command in the container until it succeeds. */
    void awaitSuccess(List<String> command) {
        await().alias(name + ": " + command)
                .atMost(TestServer.WAIT_MAX)
                .pollInterval(Duration.ofSeconds(1))
                .failFast(name + " has exited", () -> !requireNonNull(process).isAlive())
                .until(() -> run(command) == 0);
        TestServer.report(name + ": " + command + " has succeeded");
    }

    /** Runs a command that must succeed, as {@code docker exec} does, and returns its output. */
    String exec(String... command) throws IOException, InterruptedException {
        int exitCode = run(List.of(command));
        String output = read("exec");
        assertThat(exitCode).as("%s in %s: %s", List.of(command), name, output).isZero();
        return output;
    }

    /** Sends a signal, such as {@code TERM}, to the first process, and returns the exit code. */
    int stop(String signal) throws IOException {
        TestServer.report("sending " + signal + " to " + name);
        Shell.run(runc("kill", name, signal).command().toArray(String[]::new));
        Process running = requireNonNull(process);
        await().atMost(TestServer.WAIT_MAX).until(() -> !running.isAlive());
        return running.exitValue();
    }

    /** Returns what the container has printed, in all its runs. */
    String output() throws IOException {
        return read("output");
    }

    /** Kills the container, prints its output and deletes its file system. */
    @Override
    public void close() throws IOException {
        if (process != null) {
            if (process.isAlive()) {
                var _ = stop("KILL");
            }
            System.out.printf("The output of %s:%n%s%n", name, output());
        }
        Shell.run("rm", "-rf", "--one-file-system", bundle.toString());
    }

    /** A container would outlive a test that is aborted. */
    private void abandon() {
        try {
            if (Files.exists(bundle)) {
                var _ = runc("delete", "--force", name).start().onExit().join();
            }
        } catch (IOException e) {
            TestServer.report("cannot remove " + name + ": " + e);
        }
    }

    /** Runs a command in the container, and returns its exit code. */
    int run(List<String> command) throws IOException, InterruptedException {
        ProcessBuilder builder = runc("exec", name);
        builder.command().addAll(command);
        Process running = builder.redirectOutput(bundle.resolve("exec").toFile()).start();
        try {
            running.getOutputStream().close();
            assertThat(running.waitFor(TestServer.WAIT_MAX.toSeconds(), TimeUnit.SECONDS))
                    .as("%s ends: %s", command, read("exec"))
                    .isTrue();
            return running.exitValue();
        } finally {
            running.destroyForcibly();
        }
    }

    private ProcessBuilder runc(String... arguments) {
        List<String> command = new ArrayList<>(List.of("runc", "--root", bundle + "/state"));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).redirectErrorStream(true);
    }

    private String read(String file) throws IOException {
        return new String(Files.readAllBytes(bundle.resolve(file)), StandardCharsets.UTF_8);
    }

    private static JsonNode json(Object value) {
        return Json.MAPPER.valueToTree(value);
    }
}
