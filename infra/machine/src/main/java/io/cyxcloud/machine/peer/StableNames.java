package io.cyxcloud.machine.peer;

import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.RosterFile;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.machine.disk.ServerInfo;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.security.Security;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Resolves the machines' {@linkplain Roster#host stable host names} from the roster, and leaves all
 * other names to the operating system. The JDK loads it at the first lookup. Thread-safe.
 */
public final class StableNames extends InetAddressResolverProvider {
    /** The JDK's default of 30 s would delay reconnecting to a machine with a new address. */
    private static final String CACHE_SECONDS = "1";

    private record Source(Supplier<Roster> roster, int ownMachine, String localAddress) {}

    private static final Map<UUID, Source> CLUSTERS = new ConcurrentHashMap<>();

    /** For {@link java.util.ServiceLoader} only. */
    public StableNames() {}

    /**
     * Makes a cluster's names resolvable in this process.
     *
     * @param roster returns the current roster without blocking
     * @param localAddress the IP address at which this process reaches {@code ownMachine}
     */
    public static void install(Supplier<Roster> roster, int ownMachine, String localAddress) {
        CLUSTERS.put(roster.get().cluster(), new Source(roster, ownMachine, localAddress));
    }

    /** Does the same for a command, from the roster file that the local server keeps current. */
    public static void install(RunDirectory run) throws IOException {
        Roster first = RosterFile.read(run.rosterFile());
        Optional<ServerInfo> server = run.serverInfo();
        install(
                () -> {
                    try {
                        return RosterFile.read(run.rosterFile());
                    } catch (IOException e) {
                        return first; // the local server has stopped, but others may run
                    }
                },
                server.map(info -> info.machine().number()).orElse(0),
                server.map(ServerInfo::localAddress).orElse(""));
    }

    @Override
    public String name() {
        return "CyxCloud roster";
    }

    @Override
    public InetAddressResolver get(Configuration configuration) {
        // The JDK reads these once, after its first lookup.
        if (Security.getProperty("networkaddress.cache.ttl") == null) {
            Security.setProperty("networkaddress.cache.ttl", CACHE_SECONDS);
            Security.setProperty("networkaddress.cache.negative.ttl", CACHE_SECONDS);
        }
        InetAddressResolver system = configuration.builtinResolver();
        return new InetAddressResolver() {
            @Override
            public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
                    throws UnknownHostException {
                return host.toLowerCase(Locale.ROOT).endsWith(DiskEndpoint.MACHINE_DOMAIN)
                        ? Stream.of(resolve(host))
                        : system.lookupByName(host, policy);
            }

            @Override
            public String lookupByAddress(byte[] address) throws UnknownHostException {
                return system.lookupByAddress(address);
            }
        };
    }

    /** A removed machine has no address, because another machine may have taken it over. */
    private static InetAddress resolve(String host) throws UnknownHostException {
        for (Source source : CLUSTERS.values()) {
            MachineEntry machine = source.roster().get().machineOfHost(host).orElse(null);
            if (machine != null && machine.state() != MachineState.REMOVED) {
                String address =
                        machine.number() == source.ownMachine()
                                ? source.localAddress()
                                : machine.address();
                try {
                    return InetAddress.getByAddress(
                            host, InetAddress.ofLiteral(address).getAddress());
                } catch (IllegalArgumentException e) {
                    throw new UnknownHostException(host + " has the invalid address " + address);
                }
            }
        }
        throw new UnknownHostException(host + " is not a machine of this cluster");
    }
}
