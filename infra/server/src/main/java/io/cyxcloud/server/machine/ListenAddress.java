package io.cyxcloud.server.machine;

import io.cyxcloud.runtime.error.OperatorException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates an address of the form HOST, HOST:PORT or :PORT into settings. Thread-safe. */
public enum ListenAddress {
    S3("gateway", "machine.address"),
    CONSOLE("console", "console.host");

    /** Without brackets, all colons of an IPv6 address belong to the host. */
    private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):([^:/]*)");

    private final String section;
    private final String hostKey;

    ListenAddress(String section, String hostKey) {
        this.section = section;
        this.hostKey = hostKey;
    }

    public String portKey() {
        return section + ".port";
    }

    /**
     * Returns the values by key. Blocks while it resolves a host name.
     *
     * @param origin the option or variable, for messages
     * @throws OperatorException if the host is malformed or unknown
     */
    public Map<String, String> settings(String address, String origin) {
        Map<String, String> settings = new HashMap<>();
        String host = address;
        Matcher parts = WITH_PORT.matcher(address);
        if (parts.matches()) {
            host = parts.group(1);
            settings.put(portKey(), parts.group(2));
        }
        try {
            if (host.matches("[0-9]+")) { // Java would read a port as an IPv4 address
                throw new UnknownHostException(host);
            }
            InetAddress resolved = InetAddress.getByName(host.isEmpty() ? "0.0.0.0" : host);
            if (resolved.isAnyLocalAddress()) {
                settings.put(section + ".host", "0.0.0.0");
            } else {
                settings.put(hostKey, resolved.getHostAddress());
            }
            return settings;
        } catch (UnknownHostException e) {
            throw new OperatorException(
                    "%s %s: expected :PORT, HOST:PORT or HOST, with an address or a name of this machine"
                            .formatted(origin, address),
                    e);
        }
    }
}
