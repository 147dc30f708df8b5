package io.cyxcloud.machine.peer;

import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.disk.RosterStore;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the IP address at which other machines reach this one. Sends no packets. Thread-safe. */
public final class OwnAddress {
    /** Documentation addresses (RFC 5737, RFC 3849), to which only a default route leads. */
    private static final List<String> BEYOND_DEFAULT_ROUTE = List.of("203.0.113.1", "2001:db8::1");

    private static final int DISCARD_PORT = 9;

    private OwnAddress() {}

    /**
     * Returns the configured address, or else that of the default route, of any interface, or the
     * loopback address.
     *
     * @param configured may be empty
     * @throws OperatorException if it is not an IP address
     */
    public static String detect(String configured) {
        return configured.isEmpty()
                ? towards(List.of()).orElse("127.0.0.1")
                : parse(configured).getHostAddress();
    }

    /** Returns the configured address if it is not empty, and otherwise the one to announce. */
    public static String choose(String configured, RosterStore roster) {
        MachineEntry self = roster.self();
        List<String> peers =
                roster.current().members().stream()
                        .filter(machine -> machine.number() != self.number())
                        .map(MachineEntry::address)
                        .toList();
        return configured.isEmpty() ? follow(self.address(), peers) : detect(configured);
    }

    /** Returns whether this host has an IP address now. */
    public static boolean isOwn(String address) {
        InetAddress parsed = parse(address);
        return parsed.isLoopbackAddress() || isAssigned(parsed);
    }

    /**
     * Returns the address to announce. An address is kept for as long as this machine has it, so
     * that a changed route does not move the cluster to another network.
     *
     * @param peers the other machines' addresses
     */
    static String follow(String current, List<String> peers) {
        InetAddress known = InetAddress.ofLiteral(current);
        boolean isPlaceholder = known.isLoopbackAddress() && peers.isEmpty();
        return isAssigned(known) && !isPlaceholder ? current : towards(peers).orElse(current);
    }

    /** Returns the address of the interface that leads to another machine. */
    static String reaching(InetAddress peer) {
        return towards(List.of(text(peer))).orElse("127.0.0.1");
    }

    /** Throws {@link OperatorException} unless the text is the IP address of one host. */
    static InetAddress parse(String configured) {
        try {
            InetAddress address = InetAddress.ofLiteral(configured);
            if (address.isAnyLocalAddress()) {
                throw new OperatorException(
                        "other machines cannot connect to %s: omit --address to listen on all addresses"
                                .formatted(configured));
            }
            return address;
        } catch (IllegalArgumentException e) {
            throw new OperatorException(
                    "--address " + configured + ": expected an IP address of this machine", e);
        }
    }

    private static Optional<String> towards(List<String> peers) {
        return Stream.concat(peers.stream(), BEYOND_DEFAULT_ROUTE.stream())
                .flatMap(target -> sourceFor(InetAddress.ofLiteral(target)).stream())
                .findFirst()
                .or(OwnAddress::ofAnyInterface)
                .map(OwnAddress::text);
    }

    /** Omits an IPv6 scope, which names an interface of this machine. */
    static String text(InetAddress address) {
        return address.getHostAddress().replaceFirst("%.*", "");
    }

    private static Optional<InetAddress> sourceFor(InetAddress target) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(target, DISCARD_PORT));
            return Optional.of(socket.getLocalAddress())
                    .filter(source -> !source.isAnyLocalAddress() && !source.isLinkLocalAddress());
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty(); // no route
        }
    }

    private static Optional<InetAddress> ofAnyInterface() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> !address.isLoopbackAddress())
                    .filter(address -> !address.isLinkLocalAddress())
                    .min(Comparator.comparing(address -> !(address instanceof Inet4Address)));
        } catch (SocketException e) {
            return Optional.empty();
        }
    }

    private static boolean isAssigned(InetAddress address) {
        try {
            return NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            return true; // unknown, so change nothing
        }
    }
}
