package io.cyxcloud.e2e.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonParser;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.machine.disk.ServerInfo;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.ByteArrayInputStream;
import java.io.StringReader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import org.awaitility.Awaitility;
import org.w3c.dom.Node;
import org.xml.sax.InputSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * A request to S3, IAM or the admin API, and its response.
 *
 * @param request a line of workload.txt, with its variables replaced
 * @param body as ISO 8859-1
 */
record Exchange(String request, int status, Map<String, List<String>> headers, String body) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final String VOLATILE =
            "(?i)date|server|connection|content-length|transfer-encoding|.*(request-?id|-policy|id-2|HostId|/Error/Message)";

    static Exchange send(TestServer server, String request) throws Exception {
        String[] parts = (request + "||").split("\\s*\\|\\s*", -1);
        String[] words = parts[0].split(" ", -1);
        ServerInfo info = server.local().info();
        String service = Map.of("ADMIN", "admin", "IAM", "iam").getOrDefault(words[0], "s3");
        String text = service.equals("iam") ? "Version=2010-05-08&Action=" + words[1] : parts[2];
        var head = SdkHttpRequest.builder().method(SdkHttpMethod.POST);
        switch (service) {
            case "iam" ->
                    head.uri(info.endpoint() + "/")
                            .putHeader("content-type", "application/x-www-form-urlencoded");
            case "admin" ->
                    head.uri(info.console() + "/api/v1" + words[1])
                            .putHeader("content-type", "application/json")
                            .method(text.isEmpty() ? SdkHttpMethod.GET : SdkHttpMethod.POST);
            default ->
                    head.uri(info.endpoint() + words[1]).method(SdkHttpMethod.fromValue(words[0]));
        }
        byte[] body =
                text.matches("\\d+")
                        ? content(Integer.parseInt(text))
                        : text.getBytes(StandardCharsets.UTF_8);
        if (body.length > 0) {
            head.putHeader("content-md5", Md5Utils.md5AsBase64(body));
        }
        Pattern.compile("([^\\s=]+)=(\\S+)")
                .matcher(parts[1])
                .results()
                .forEach(field -> head.putHeader(field.group(1), field.group(2)));
        var keys =
                words.length > 2
                        ? AwsBasicCredentials.create(words[2], words[3])
                        : AwsBasicCredentials.create(
                                TestServer.ROOT.accessKey(), TestServer.ROOT.secret());
        SdkHttpRequest signed =
                AwsV4HttpSigner.create()
                        .sign(with ->
                                with.identity(keys)
                                        .request(head.build())
                                        .payload(() -> new ByteArrayInputStream(body))
                                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, service)
                                        .putProperty(AwsV4HttpSigner.REGION_NAME, "us-east-1")
                                        .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, false))
                        .request();
        var http =
                HttpRequest.newBuilder(signed.getUri())
                        .timeout(TestServer.WAIT_MAX)
                        .method(
                                signed.method().name(),
                                HttpRequest.BodyPublishers.ofByteArray(body));
        signed.toBuilder()
                .removeHeader("Host")
                .forEachHeader((name, values) -> http.header(name, values.getFirst()));
        var response =
                Awaitility.await(request)
                        .atMost(TestServer.WAIT_MAX)
                        .pollDelay(Duration.ZERO)
                        .until(
                                () ->
                                        HTTP.send(
                                                http.build(),
                                                HttpResponse.BodyHandlers.ofString(
                                                        StandardCharsets.ISO_8859_1)),
                                received -> received.statusCode() != 503);
        return new Exchange(
                request, response.statusCode(), response.headers().map(), response.body());
    }

    /** Sends the request again. The response may have gained headers, elements and fields. */
    void requireSameFrom(TestServer server) throws Exception {
        assertThat(send(server, request).fields()).as(request).containsAllEntriesOf(fields());
    }

    /** Returns the status, the headers, and the body's values by their paths. */
    Map<String, List<String>> fields() throws Exception {
        Map<String, List<String>> fields = new TreeMap<>(headers);
        BiConsumer<String, String> sink =
                (path, value) -> fields.computeIfAbsent(path, _ -> new ArrayList<>()).add(value);
        sink.accept("status", String.valueOf(status));
        if (body.startsWith("<")) {
            flatten(
                    "",
                    DocumentBuilderFactory.newInstance()
                            .newDocumentBuilder()
                            .parse(new InputSource(new StringReader(body))),
                    sink);
        } else if (request.startsWith("ADMIN")) {
            try (JsonParser json = Json.MAPPER.createParser(body)) {
                while (json.nextToken() != null) {
                    if (json.currentToken().isScalarValue()) {
                        sink.accept(
                                json.getParsingContext()
                                        .pathAsPointer()
                                        .toString()
                                        .replaceAll("/\\d+", ""),
                                json.getText());
                    }
                }
            }
        } else {
            sink.accept("body", body);
        }
        fields.keySet().removeIf(path -> path.matches(VOLATILE));
        return fields;
    }

    private static void flatten(String path, Node node, BiConsumer<String, String> sink) {
        if (node.getNodeType() == Node.TEXT_NODE) {
            sink.accept(path, node.getNodeValue());
        }
        for (Node child = node.getFirstChild(); child != null; child = child.getNextSibling()) {
            flatten(path + "/" + node.getNodeName(), child, sink);
        }
    }

    /** Returns text in which no block repeats. */
    private static byte[] content(int sizeBytes) {
        StringBuilder text = new StringBuilder();
        while (text.length() < sizeBytes) {
            text.append(sizeBytes - text.length()).append(".".repeat(100));
        }
        return text.substring(0, sizeBytes).getBytes(StandardCharsets.UTF_8);
    }
}
