package io.cyxcloud.infra.e2e;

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
 * A network namespace as behind a home's router: processes in it connect to whatever listens on
 * this machine's 127.0.0.1, and nobody connects to them. Needs root.
 *
 * <p>The way out is a pair of interfaces with addresses of the link alone. Nothing else of the
 * machine changes, and all of it goes with the namespace.
 */
final class Enclave implements AutoCloseable {
    private static final Linker LINKER = Linker.nativeLinker();

    /** Of a name and the first three bytes of addresses. */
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

    private Enclave(String name, String subnet) {
        this.name = name;
        this.subnet = subnet;
    }

    static boolean hasItsTools() {
        try {
            run("command -v ip && command -v iptables");
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Throws IOException, with what the system said, when this machine does not let us. */
    static Enclave make() throws IOException {
        int number = (int) (ProcessHandle.current().pid() % 60_000);
        String name = "cyx" + number;
        String subnet = "169.254." + (1 + number % 250);
        Enclave made = new Enclave(name, subnet);
        try {
            run(SETUP, name, subnet);
            return made;
        } catch (IOException e) {
            run("ip netns del $1 || true", name);
            throw e;
        }
    }

    /** The address at which nobody gets through to its processes. */
    String address() {
        return subnet + ".2";
    }

    /** Does something in a thread that is inside: processes that it starts are, too. */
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
        String said =
                new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(said);
        }
    }

    /** Its processes must have ended. */
    @Override
    public void close() throws IOException {
        run("ip netns del $1", name);
    }
}
