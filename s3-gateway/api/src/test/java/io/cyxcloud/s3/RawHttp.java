package io.cyxcloud.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cyxcloud.s3.protocol.core.HeaderText;
import io.cyxcloud.s3.protocol.core.XmlElement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Sends requests over a plain socket. Every string has one char per octet on the wire. */
final class RawHttp {
    private static final int TIMEOUT_MS = 60_000;

    /**
     * A response as it arrived.
     *
     * @param headers by their names as sent
     */
    record Response(int status, Map<String, String> headers, String body) {
        XmlElement xml(String root) {
            return XmlElement.parse(body.getBytes(ISO_8859_1), root);
        }

        /** Returns the elements of the error document. */
        Map<String, String> error() {
            Map<String, String> elements = new TreeMap<>();
            xml("Error").children().forEach(child -> elements.put(child.name(), child.text()));
            return elements;
        }
    }

    private final URI endpoint;

    RawHttp(LoopbackGateway gateway) {
        endpoint = gateway.url("/");
    }

    /**
     * Sends a request that the root key signs.
     *
     * @param line the method and the target
     * @param headers each as {@code lower-case-name: value}
     */
    Response signed(String line, String body, String... headers) {
        String[] words = line.split(" ", 2);
        Map<String, String> fields = new TreeMap<>(Map.of("host", "localhost"));
        for (String header : headers) {
            String[] pair = header.split(": ?", 2);
            fields.put(pair[0], HeaderText.decode(pair[1]));
        }
        ProbedGateway.sign(
                words[0], words[1], fields, System.currentTimeMillis(), LoopbackGateway.ROOT);
        StringBuilder request = new StringBuilder(line + " HTTP/1.1\r\nConnection: close\r\n");
        fields.forEach(
                (name, value) -> request.append(name + ": " + HeaderText.encode(value) + "\r\n"));
        return send(request + "Content-Length: " + body.length() + "\r\n\r\n" + body);
    }

    /** Sends the text as it is, and reads until the gateway closes the connection. */
    Response send(String request) {
        try (Socket socket = new Socket(endpoint.getHost(), endpoint.getPort())) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.getOutputStream().write(request.getBytes(ISO_8859_1));
            String text = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
            String[] halves = text.split("\r\n\r\n", 2);
            List<String> lines = List.of(halves[0].split("\r\n", -1));
            Map<String, String> headers = new TreeMap<>();
            for (String line : lines.subList(1, lines.size())) {
                String[] pair = line.split(": ?", 2);
                headers.put(pair[0], pair[1]);
            }
            int status = Integer.parseInt(lines.getFirst().split(" ", 3)[1]);
            return new Response(status, headers, halves[1]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
