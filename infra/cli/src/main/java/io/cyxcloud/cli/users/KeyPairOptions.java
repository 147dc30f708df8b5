package io.cyxcloud.cli.users;

import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Options that choose a key pair. The secret is not an argument, which other processes could read.
 */
final class KeyPairOptions {
    private static final int FILE_BYTES_MAX = 1_024;

    @Option(
            names = "--access-key",
            paramLabel = "KEY",
            description = "Access key id to use instead of a generated one. Needs --secret-file.")
    private @Nullable String accessKey;

    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            description = "File that contains the secret, or - for standard input.")
    private @Nullable Path secretFile;

    UserApi.NewKey request(String user) {
        if ((accessKey == null) != (secretFile == null)) {
            throw new OperatorException("--access-key and --secret-file must be used together");
        }
        return new UserApi.NewKey(
                user, accessKey, secretFile == null ? null : read(secretFile), null, null, null);
    }

    private static String read(Path file) {
        try (InputStream in =
                file.toString().equals("-") ? System.in : Files.newInputStream(file)) {
            byte[] content = in.readNBytes(FILE_BYTES_MAX + 1);
            if (content.length > FILE_BYTES_MAX) {
                throw new OperatorException(
                        "--secret-file " + file + " is too long; expected only the secret");
            }
            return new String(content, StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new OperatorException("--secret-file " + file + " cannot be read: " + e, e);
        }
    }
}
