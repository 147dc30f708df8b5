package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyFile;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.operations.core.S3Api;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * Every output member in the SDK's model of an implemented operation is filled in some response, or
 * listed in {@code unfilled-members.txt} with a reason. {@link BucketCalls} and {@link ObjectCalls}
 * make the requests, and the SDK parses the responses. Operations that the SDK lacks, such as POST
 * Object, have tests of their own.
 */
class ResponseModelIT {
    private static final String UNFILLED = "unfilled-members.txt";

    @Test
    void everyOutputMemberIsFilledOrListedWithAReason(@TempDir Path directory) throws IOException {
        OutputMembers received = new OutputMembers();
        Path keys = directory.resolve("kek");
        FileKeyProvider.open(keys);
        KeyFile.change(keys, null, file -> file.create(ObjectCalls.KMS_KEY, 0));
        try (LoopbackGateway gateway = new LoopbackGateway(directory);
                S3Client s3 = client(gateway, received)) {
            new BucketCalls(gateway, s3).run();
            new ObjectCalls(s3).run();
        }
        List<String> members =
                SdkModel.operations().stream()
                        .map(SdkModel.SdkOperation::name)
                        .filter(name -> S3Api.named(name).handler() != null)
                        .flatMap(name -> OutputMembers.of(name).stream())
                        .toList();
        assertThat(members.size()).as("members found by reflection").isGreaterThan(400);
        List<String> problems = problems(members, received);
        assertThat(problems).withFailMessage(() -> String.join("\n", problems)).isEmpty();
    }

    private static List<String> problems(List<String> members, OutputMembers received)
            throws IOException {
        List<String> problems = new ArrayList<>();
        Set<String> listed = new HashSet<>();
        for (String glob : unfilled()) {
            Pattern pattern = Pattern.compile(glob.replace(".", "\\.").replace("*", ".*"));
            List<String> matched = members.stream().filter(pattern.asMatchPredicate()).toList();
            List<String> filled = matched.stream().filter(received::isFilled).toList();
            if (matched.isEmpty() || !filled.isEmpty()) {
                problems.add(
                        "Remove %s from %s. It matches %s."
                                .formatted(
                                        glob,
                                        UNFILLED,
                                        matched.isEmpty() ? "nothing" : "the filled " + filled));
            }
            listed.addAll(matched);
        }
        List<String> missing =
                members.stream()
                        .filter(member -> !received.isFilled(member) && !listed.contains(member))
                        .toList();
        if (!missing.isEmpty()) {
            problems.add(
                    "No response had these members. Return them and add a call to BucketCalls or"
                            + " ObjectCalls, or list them with a reason in "
                            + UNFILLED
                            + ":");
            problems.addAll(missing);
        }
        return problems;
    }

    /** Returns the listed patterns: the indented lines, which follow their reason. */
    private static List<String> unfilled() throws IOException {
        try (InputStream in = ResponseModelIT.class.getResourceAsStream("/" + UNFILLED)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(" "))
                    .map(String::strip)
                    .toList();
        }
    }

    /** The client leaves checksums to the calls, because it needs a native library for some. */
    private static S3Client client(LoopbackGateway gateway, OutputMembers received) {
        Credential root = LoopbackGateway.ROOT;
        return S3Client.builder()
                .endpointOverride(gateway.url("/"))
                .region(Region.US_EAST_1)
                .forcePathStyle(true)
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .overrideConfiguration(o -> o.addExecutionInterceptor(received))
                .credentialsProvider(
                        () -> AwsBasicCredentials.create(root.accessKey(), root.secretKey()))
                .build();
    }
}
