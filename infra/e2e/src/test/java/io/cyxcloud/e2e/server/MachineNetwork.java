package io.cyxcloud.e2e.server;

import io.cyxcloud.e2e.support.Shell;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Network namespaces on one switch, which the test can reach too. Needs root, {@code ip} and {@code
 * iptables}. The switch has its own namespace, so the host's firewall does not apply to it.
 */
final class MachineNetwork implements AutoCloseable {
    private static final String SWITCH =
            """
            ip -n $1 link add switch type bridge
            ip -n $1 link set switch up
            ip link add $1 type veth peer name test netns $1
            ip -n $1 link set test master switch up
            ip addr add $2/24 dev $1
            ip link set $1 up
            """;

    private static final String MACHINE =
            """
            ip -n $1 link add $2 type veth peer name eth0 netns $2
            ip -n $1 link set $2 master switch up
            ip -n $2 link set lo up
            ip -n $2 link set eth0 up
            """;

    private static final String ADDRESS =
            """
            ip -n $1 addr flush dev eth0
            ip -n $1 addr add $2/24 dev eth0
            ip -n $1 route add default via $3
            """;

    private final String name = "cyxs" + ProcessHandle.current().pid();

    /** From the range that RFC 2544 reserves for tests. */
    private final String subnet = "198.18." + ProcessHandle.current().pid() % 256 + ".";

    private final String testAddress = subnet + 1;
    private final List<String> namespaces = new ArrayList<>();
    private int addressCount = 1;

    MachineNetwork() throws IOException {
        addNamespace(name);
        try {
            Shell.script(SWITCH, name, testAddress);
        } catch (IOException | AssertionError e) {
            Shell.script("ip netns del $1", name);
            throw e;
        }
    }

    /** Returns the address at which the machines reach the test. */
    String testAddress() {
        return testAddress;
    }

    /** Adds a machine without an address, and returns the name of its namespace. */
    String addMachine() throws IOException {
        String machine = name + "-" + namespaces.size();
        addNamespace(machine);
        Shell.script(MACHINE, name, machine);
        return machine;
    }

    /** Replaces a machine's IP address with one that has not been used, and returns that. */
    String assignAddress(String machine) throws IOException {
        String address = subnet + ++addressCount;
        Shell.script(ADDRESS, machine, address, testAddress);
        return address;
    }

    /**
     * Drops packets as they arrive at a machine, so that the sender sees no error.
     *
     * @param match additional options of iptables that select the packets
     */
    void drop(String fromAddress, String machine, String match) throws IOException {
        Shell.script(
                "ip netns exec $1 iptables -A INPUT -s $2 $3",
                machine,
                fromAddress,
                match.contains("-j ") ? match : match + " -j DROP");
    }

    /** Drops no more packets. */
    void heal() throws IOException {
        Shell.script("for one; do ip netns exec $one iptables -F; done", namespaces.toArray());
    }

    /** Removes everything. The machines' processes must have ended. */
    @Override
    public void close() throws IOException {
        // The kernel removes a namespace's links later, and the next test needs the name at once.
        Shell.script("ip link del $1", name);
        for (String namespace : namespaces) {
            Shell.script("ip netns del $1", namespace);
        }
    }

    private void addNamespace(String namespace) throws IOException {
        Shell.script("ip netns add $1", namespace);
        namespaces.add(namespace);
    }
}
