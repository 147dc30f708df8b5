package io.cyxcloud.cli.doctor;

import io.cyxcloud.cli.dev.DevPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that a development cluster's ports are all open if it is running, and all free otherwise.
 */
public final class PortChecks {
    private PortChecks() {}

    /**
     * Runs the check.
     *
     * @param running whether the cluster's broker is reachable
     */
    public static List<Diagnosis> run(DevPorts ports, boolean running) {
        Map<Integer, String> names = new LinkedHashMap<>();
        ports.gateways().forEach(port -> names.put(port, "gateway.port"));
        ports.placements().forEach(port -> names.put(port, "placement.port"));
        ports.nodes().forEach(port -> names.put(port, "dev.nodePort"));
        List<Diagnosis> found = new ArrayList<>();
        names.forEach((port, setting) -> {
            if (listens(port) != running) {
                found.add(problem(port, setting, running));
            }
        });
        return found.isEmpty()
                ? List.of(
                        Diagnosis.ok(
                                "ports", names.size() + (running ? " are listening" : " are free")))
                : List.copyOf(found);
    }

    static Diagnosis problem(int port, String setting, boolean running) {
        return running
                ? Diagnosis.problem(
                        "ports",
                        "nothing listens on %d (%s)".formatted(port, setting),
                        "check the log of 'cyxcloud dev' and restart it")
                : Diagnosis.problem(
                        "ports",
                        "%d (%s) is in use by another program".formatted(port, setting),
                        "stop that program, or set %s to another port".formatted(setting));
    }

    private static boolean listens(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }
}
