package io.cyxcloud.server.machine;

import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.sections.ConsoleSection;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Describes the certificate that a server issues for its own S3 endpoint and console. */
public final class SelfSignedTls {
    /** The value of {@code gateway.tlsCertificate} that asks for it. */
    public static final String SETTING = "self-signed";

    private SelfSignedTls() {}

    /** Throws {@link OperatorException} if a key file is set as well. */
    static boolean isEnabled(CyxConfig config) {
        boolean enabled = config.gateway().tlsCertificate().equals(SETTING);
        if (enabled && !config.gateway().tlsKey().isEmpty()) {
            throw new OperatorException(
                    "a self-signed certificate has its own key: unset gateway.tlsKey");
        }
        return enabled;
    }

    /** Returns the names and addresses to cover, in the form in which certificates list them. */
    static List<String> hosts(CyxConfig config, String address) {
        List<String> hosts =
                new ArrayList<>(
                        List.of(
                                address,
                                "::1",
                                ConsoleSection.publicEndpoint(config, null).getHost()));
        try {
            hosts.add(Files.readString(Path.of("/proc/sys/kernel/hostname")).strip());
        } catch (IOException _) {
            // Not Linux. gateway.domains can name the host.
        }
        Stream.concat(
                        config.gateway().domains().stream(),
                        config.gateway().websiteDomains().stream())
                .forEach(domain -> hosts.addAll(List.of(domain, "*." + domain)));
        return hosts.stream().flatMap(SelfSignedTls::normalize).distinct().toList();
    }

    private static Stream<String> normalize(String host) {
        try {
            return Stream.of(InetAddress.ofLiteral(host).getHostAddress().replaceFirst("%.*", ""));
        } catch (IllegalArgumentException _) {
            return Stream.of(host.toLowerCase(Locale.ROOT))
                    .filter(name -> name.matches("(?=.*[a-z])(\\*\\.)?[a-z0-9.-]+"));
        }
    }
}
