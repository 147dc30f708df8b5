package io.cyxcloud.e2e.server;

import io.cyxcloud.e2e.support.Shell;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A new Debian machine on which CyxCloud is not installed: a {@link Container} whose first process
 * is systemd. It has this machine's packages, through an overlay of {@code /usr}. For one thread.
 */
final class SystemdHost implements AutoCloseable {
    /** A machine's mounts are shared, so that services see the later ones. */
    private static final String BOOT =
            "mount --make-rshared / && exec /lib/systemd/systemd --unit=basic.target";

    private final Container container;

    /** Prepares a machine that has a package or tarball in root's home directory. */
    SystemdHost(Path directory, ContainerImage image, MachineNetwork network, Path distribution)
            throws IOException {
        container = new Container(directory, image, network);
        String root = container.path("").toString();
        Shell.run("userdel", "--prefix", root, "cyxcloud");
        Shell.run(
                "sh",
                "-ec",
                """
                cd $0
                rm -r opt/cyxcloud var/lib/cyxcloud etc/cyxcloud
                mkdir -p etc/systemd/system etc/default ../local/bin ../upper ../work
                rm -rf var/lib/dpkg var/log
                mkdir -p etc/apt/apt.conf.d var/log/apt var/cache/apt var/lib/apt var/lib/dpkg/updates
                cp --parents /var/lib/dpkg/status /var/lib/dpkg/info/format /var/lib/dpkg/info/*.list .
                install -d -m 700 root
                : > etc/machine-id
                """,
                root);
        container.mount(
                "overlay",
                "overlay",
                "/usr",
                "lowerdir=/usr",
                "upperdir=" + directory.resolve("upper"),
                "workdir=" + directory.resolve("work"));
        container.bind(directory.resolve("local"), "/usr/local", "rw");
        container.bind(distribution, "/root/" + distribution.getFileName(), "ro");
        container.mount("tmpfs", "tmpfs", "/run", "mode=755", "noexec");
        container.setVariable("container", "runc");
        container.runInit(List.of("sh", "-c", BOOT));
        Files.createDirectories(container.path("/mnt"));
    }

    /** Boots the machine with empty disks at /mnt/d1 and so on. */
    void boot(int diskCount) throws IOException, InterruptedException {
        container.start();
        container.awaitSuccess(List.of("systemctl", "is-active", "basic.target"));
        // In Debian's container images, this file keeps packages from restarting services.
        var _ = run("rm -f /usr/sbin/policy-rc.d");
        for (int number = 1; number <= diskCount; number++) {
            mountEmptyDisk("/mnt/d" + number);
        }
    }

    /** Mounts a file system that looks like a new ext4 one. */
    void mountEmptyDisk(String path) throws IOException, InterruptedException {
        var _ =
                run(
                        """
                        mkdir -p DISK
                        mount -t tmpfs -o size=4g,mode=755 disk DISK
                        mkdir -m 700 DISK/lost+found
                        """
                                .replace("DISK", path));
    }

    /** Runs a script as root, which must succeed, and returns its output. */
    String run(String script) throws IOException, InterruptedException {
        return container.exec("bash", "-ec", "cd /root\n" + script);
    }

    /** Repeats a script until it succeeds. */
    void await(String script) {
        container.awaitSuccess(List.of("bash", "-ec", script));
    }

    URI url(int port) {
        return container.url(port);
    }

    /** Prints the journal and removes the machine. */
    @Override
    public void close() throws IOException {
        try (container) {
            System.out.println(run("journalctl --no-pager || true"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
