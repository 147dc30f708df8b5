package io.cyxcloud.e2e.disks;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * A network namespace that simulates NAT: its processes can connect to this machine's 127.0.0.1,
 * but all inbound connections are dropped. Requires root.
 *
 * <p>Traffic leaves through a veth pair with link-local addresses. Nothing else on the machine
 * changes, and deleting the namespace removes everything.
 */
final class NatNamespace implements AutoCloseable {
    private static final Linker LINKER = Linker.nativeLinker();

    /** Setup script. Its arguments are a name and the first three octets of the subnet. */
    private static final String SETUP =
            """
            ip netns add $1
            ip link add $1 type veth peer name inside netns $1
            ip addr add $2.1/30 dev $1
            ip link set $1 up
            echo 1 > /proc/sys/net/ipv4/conf/$1/route_localnet
            ip netns exec $1 sh -ec '
              ip addr add $1.2/30 dev inside
              ip link set inside up
              echo 1 > /proc/sys/net/ipv4/conf/inside/route_localnet
              ip route add 127.0.0.0/8 via $1.1 src $1.2
              iptables -A INPUT -p tcp --syn -j DROP' sh $2
            """;

    private final String name;
    private final String subnet;

    private NatNamespace(String name, String subnet) {
        this.name = name;
        this.subnet = subnet;
    }

    static boolean isSupported() {
        try {
            run("command -v ip && command -v iptables");
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Creates the namespace.
     *
     * @throws IOException with the script's output if the system does not allow it
     */
    static NatNamespace create() throws IOException {
        int number = (int) (ProcessHandle.current().pid() % 60_000);
        String name = "cyx" + number;
        String subnet = "169.254." + (1 + number % 250);
        NatNamespace namespace = new NatNamespace(name, subnet);
        try {
            run(SETUP, name, subnet);
            return namespace;
        } catch (IOException e) {
            run("ip netns del $1 || true", name);
            throw e;
        }
    }

    /** Returns the namespace's address, which accepts no inbound connections. */
    String address() {
        return subnet + ".2";
    }

    /**
     * Runs a task on a thread inside the namespace. Processes that it starts inherit the namespace.
     */
    <T> T within(Callable<T> call) throws Exception {
        FutureTask<T> task =
                new FutureTask<>(() -> {
                    enter();
                    return call.call();
                });
        Thread.ofPlatform().start(task);
        return task.get(20, TimeUnit.SECONDS);
    }

    private void enter() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment path = arena.allocateFrom("/run/netns/" + name);
            int descriptor = (int) function("open", ADDRESS, JAVA_INT).invokeExact(path, 0);
            int result = (int) function("setns", JAVA_INT, JAVA_INT).invokeExact(descriptor, 0);
            int closed = (int) function("close", JAVA_INT).invokeExact(descriptor);
            if (descriptor < 0 || result != 0 || closed != 0) {
                throw new IllegalStateException("cannot enter " + path.getString(0));
            }
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle function(
            String name, java.lang.foreign.MemoryLayout... parameters) {
        return LINKER.downcallHandle(
                LINKER.defaultLookup().find(name).orElseThrow(),
                FunctionDescriptor.of(JAVA_INT, parameters));
    }

    private static void run(String script, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("sh", "-ec", script, "sh"));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output =
                new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(output);
        }
    }

    /** Deletes the namespace. Its processes must have exited. */
    @Override
    public void close() throws IOException {
        run("ip netns del $1", name);
    }
}
