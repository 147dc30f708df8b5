package io.cyxcloud.runtime.config.sections;

import io.cyxcloud.events.net.HttpUrl;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Interprets the settings that lead from the console to the S3 endpoint. */
public final class ConsoleSection {
    private ConsoleSection() {}

    /** Returns the URL at which the console reaches a gateway. It has no path. */
    public static URI gateway(CyxConfig config) {
        if (!config.console().gateway().isEmpty()) {
            return origin("console.gateway", config.console().gateway());
        }
        return localGateway(config, config.gateway().port());
    }

    /** Returns the URL of the gateway on this machine. */
    public static URI localGateway(CyxConfig config, int port) {
        CyxConfig.Gateway gateway = config.gateway();
        String host =
                switch (gateway.host()) {
                    case "0.0.0.0" -> "127.0.0.1";
                    case "::" -> "[::1]";
                    default -> bracketed(gateway.host());
                };
        String scheme = gateway.tlsCertificate().isEmpty() ? "http" : "https";
        return origin("gateway.host", scheme + "://" + host + ":" + port);
    }

    /**
     * Returns the S3 endpoint for a user's links. It has no path.
     *
     * @param authority the Host header of the user's request to the console, if any
     */
    public static URI publicEndpoint(CyxConfig config, @Nullable String authority) {
        String given = config.console().publicEndpoint();
        if (!given.matches("|[1-9][0-9]{0,4}")) {
            return origin("console.publicEndpoint", given);
        }
        URI gateway = gateway(config);
        String host =
                authority == null ? gateway.getHost() : authority.replaceFirst(":[0-9]*$", "");
        host = bracketed(certifiedHost(config, host));
        int port = given.isEmpty() ? gateway.getPort() : Integer.parseInt(given);
        return origin(
                "console.publicEndpoint",
                gateway.getScheme() + "://" + host + (port < 0 ? "" : ":" + port));
    }

    /** Returns the S3 endpoint for links that are made on the machine with this address. */
    public static URI advertisedEndpoint(CyxConfig config, String address) {
        // A published port belongs to a container's host, and not to the container's address.
        boolean isReachable =
                config.console().publicEndpoint().isEmpty()
                        && config.console().gateway().isEmpty()
                        && List.of("0.0.0.0", "::").contains(config.gateway().host());
        return publicEndpoint(config, isReachable ? bracketed(address) : null);
    }

    /**
     * Replaces an IP address or localhost with a name from the endpoint's certificate, if clients
     * would reject the certificate at that address. Reads the certificate's file.
     */
    public static String certifiedHost(CyxConfig config, String host) {
        String file = config.gateway().tlsCertificate();
        if (file.isEmpty() || !host.matches("localhost|[0-9.]+|.*:.*")) {
            return host;
        }
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            var certificate =
                    (X509Certificate)
                            CertificateFactory.getInstance("X.509").generateCertificate(in);
            var alternatives = certificate.getSubjectAlternativeNames();
            List<String> names =
                    Stream.ofNullable(alternatives)
                            .flatMap(Collection::stream)
                            .map(name -> String.valueOf(name.get(1)))
                            .filter(name -> name.matches("[A-Za-z0-9.-]*[A-Za-z0-9]|[0-9a-f:]+"))
                            .sorted(Comparator.comparing(ConsoleSection::isLoopback))
                            .toList();
            String listed =
                    host.contains(":") ? InetAddress.ofLiteral(host).getHostAddress() : host;
            return names.isEmpty() || names.contains(listed) ? host : names.getFirst();
        } catch (IOException | CertificateException | IllegalArgumentException e) {
            return host; // the gateway reports an unusable file
        }
    }

    /** Returns whether a host is localhost or a loopback address. */
    public static boolean isLoopback(String host) {
        return host.matches("localhost|127\\.[0-9.]+|\\[?[0:]+:1]?");
    }

    private static String bracketed(String host) {
        return host.matches("[^\\[]*:.*") ? "[" + host + "]" : host;
    }

    /**
     * Parses a URL without a path, and normalizes it as clients do for the Host header, which
     * signatures cover. Throws {@link OperatorException}, with the key as its name.
     */
    public static URI origin(String key, String text) {
        String url = text.toLowerCase(Locale.ROOT).replaceFirst("/$", "");
        if (!url.matches("https?://([a-z0-9]([a-z0-9.-]*[a-z0-9])?|\\[[0-9a-f:.]+])(:[0-9]+)?")
                || HttpUrl.parse(url).isEmpty()) {
            throw new OperatorException(
                    "%s: expected a URL without a path, such as https://s3.example.com, but got '%s'"
                            .formatted(key, text));
        }
        return URI.create(url.replaceFirst(url.startsWith("https") ? ":443$" : ":80$", ""));
    }
}
