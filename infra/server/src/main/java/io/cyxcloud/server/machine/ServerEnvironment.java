package io.cyxcloud.server.machine;

import io.cyxcloud.machine.disk.ClusterSecret;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.pki.RootCredentials;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads a server's variables other than settings, including MinIO's. Empty ones count as unset. */
public final class ServerEnvironment {
    private static final String ACCESS_KEY = "CYXCLOUD_ROOT_ACCESS_KEY";
    private static final String SECRET_KEY = "CYXCLOUD_ROOT_SECRET_KEY";
    private static final String JOIN_TOKEN = "CYXCLOUD_JOIN_TOKEN";
    private static final String FILE = "_FILE";
    private static final int FILE_BYTES_MAX = 4_096;

    private static final String MINIO = "MINIO_";
    private static final String MINIO_USER = "MINIO_ROOT_USER";
    private static final String MINIO_PASSWORD = "MINIO_ROOT_PASSWORD";

    /** MinIO looks here first for a file with a relative name. */
    private static final Path CONTAINER_SECRETS = Path.of("/run/secrets");

    /** Those that a server reads, and Kubernetes' links to a service named minio. */
    private static final Pattern MINIO_UNREPORTED =
            Pattern.compile(
                    "ROOT_(USER|PASSWORD)(_FILE)?|VOLUMES|(CONSOLE_)?ADDRESS"
                            + "|NOTIFY_WEBHOOK_(ENABLE|ENDPOINT|AUTH_TOKEN).*"
                            + "|.*PORT_\\d+_TCP.*|.*SERVICE_(HOST|PORT).*");

    /** What replaces MinIO's variables, by the pattern of their names. */
    private static final Map<String, String> EQUIVALENTS =
            Map.ofEntries(
                    Map.entry("(SITE_)?REGION(_NAME)?", "CYXCLOUD_GATEWAY_REGION"),
                    Map.entry("DOMAIN", "CYXCLOUD_GATEWAY_DOMAINS"),
                    Map.entry("SERVER_URL", "CYXCLOUD_CONSOLE_PUBLIC_ENDPOINT"),
                    Map.entry("BROWSER_REDIRECT_URL", "CYXCLOUD_GATEWAY_CONSOLE"),
                    Map.entry("IDENTITY_OPENID_.*", "CYXCLOUD_CONSOLE_OIDC_*"),
                    Map.entry("NOTIFY_KAFKA_.*", "CYXCLOUD_NOTIFICATIONS_TARGETS"),
                    Map.entry("AUDIT_.*", "CYXCLOUD_GATEWAY_ACCESS_LOG"),
                    Map.entry("PROMETHEUS_.*", "CYXCLOUD_METRICS_*"),
                    Map.entry("STORAGE_CLASS_.*", "'cyxcloud classes'"),
                    Map.entry("KMS_.*", "'cyxcloud keys'"),
                    Map.entry("DEFAULT_BUCKETS", "--bucket"),
                    Map.entry("CONFIG_ENV_FILE", "--config"));

    private ServerEnvironment() {}

    /**
     * Returns the root credentials, if they are set.
     *
     * @throws OperatorException if they are incomplete, unreadable, malformed or contradictory
     */
    public static Optional<RootCredentials> rootCredentials(Map<String, String> environment) {
        Optional<RootCredentials> own = pair(environment, ACCESS_KEY, SECRET_KEY);
        Optional<RootCredentials> minio =
                pair(environment, MINIO_USER, MINIO_PASSWORD)
                        .or(() -> pair(environment, "MINIO_ACCESS_KEY", "MINIO_SECRET_KEY"));
        if (own.isPresent() && minio.isPresent() && !own.equals(minio)) {
            throw new OperatorException(
                    "the CYXCLOUD_ROOT_* and MINIO_* variables give different root credentials. Remove one pair");
        }
        return own.or(() -> minio);
    }

    private static Optional<RootCredentials> pair(
            Map<String, String> environment, String accessName, String secretName) {
        String accessKey = secret(environment, accessName);
        String secretKey = secret(environment, secretName);
        if (accessKey.isEmpty() && secretKey.isEmpty()) {
            return Optional.empty();
        }
        if (accessKey.isEmpty() || secretKey.isEmpty()) {
            throw new OperatorException(
                    "set both %s and %s, or neither".formatted(accessName, secretName));
        }
        // The key travels in the Authorization header, whose fields are separated by commas.
        if (!accessKey.matches("[ -~&&[^,]]{3,128}")) {
            throw new OperatorException(
                    accessName + ": expected 3 to 128 printable ASCII characters without commas");
        }
        if (secretKey.getBytes(StandardCharsets.UTF_8).length < 8
                || secretKey.lines().count() > 1) {
            throw new OperatorException(secretName + ": expected one line of at least 8 bytes");
        }
        if (secretKey.contains("\ufffd")) { // the decoder's replacement character
            throw new OperatorException(
                    secretName + ": expected UTF-8 text, and a locale such as LANG=C.UTF-8");
        }
        return Optional.of(new RootCredentials(accessKey, secretKey));
    }

    /**
     * Returns the disks that the arguments or MINIO_VOLUMES list.
     *
     * @throws OperatorException if there are none, or the lists are malformed or differ
     */
    public static List<Path> directories(List<String> arguments, Map<String, String> environment) {
        List<Path> given = DiskArguments.expand(arguments);
        String volumes = environment.getOrDefault("MINIO_VOLUMES", "").strip();
        List<Path> listed =
                volumes.isEmpty()
                        ? given
                        : DiskArguments.expand(List.of(volumes.split("\\s+", -1)));
        if (listed.isEmpty()) {
            throw new OperatorException("list one directory on each disk, such as /mnt/d{1...4}");
        }
        if (!given.isEmpty() && !given.equals(listed)) {
            throw new OperatorException(
                    "the arguments and MINIO_VOLUMES list different directories. Remove one list");
        }
        return listed;
    }

    /** Returns a warning that names the MinIO variables without effect, but not their values. */
    public static Optional<String> ignoredVariables(Map<String, String> environment) {
        boolean readsOlderPair = secret(environment, MINIO_USER).isEmpty();
        return environment.entrySet().stream()
                .filter(one -> one.getKey().startsWith(MINIO) && !one.getValue().isEmpty())
                .filter(one ->
                        !(one.getKey().endsWith("_PORT") && one.getValue().startsWith("tcp://")))
                .map(one -> one.getKey().substring(MINIO.length()))
                .filter(name -> !MINIO_UNREPORTED.matcher(name).matches())
                .filter(name -> !(readsOlderPair && name.matches("(ACCESS|SECRET)_KEY(_FILE)?")))
                .sorted()
                .map(name -> MINIO + name + advice(name))
                .reduce((first, second) -> first + ", " + second)
                .map(names -> "these variables have no effect: " + names);
    }

    private static String advice(String name) {
        return EQUIVALENTS.entrySet().stream()
                .filter(one -> name.matches(one.getKey()))
                .map(one -> " (see " + one.getValue() + ")")
                .collect(Collectors.joining());
    }

    /** Returns the join token or {@code @FILE}, or an empty string. The file may not exist yet. */
    public static String joinToken(Map<String, String> environment) {
        String file = file(environment, JOIN_TOKEN);
        return file.isEmpty() ? environment.getOrDefault(JOIN_TOKEN, "") : "@" + file;
    }

    /**
     * Returns the cluster secret from the variables or from systemd's credentials.
     *
     * @throws OperatorException if it is unreadable, malformed or contradictory
     */
    public static ClusterSecret clusterSecret(Map<String, String> environment) {
        List<Path> sources = new ArrayList<>();
        for (String name : List.of(ClusterSecret.VARIABLE, ClusterSecret.PREVIOUS)) {
            Optional.of(Path.of(file(environment, name)))
                    .filter(Files::isRegularFile)
                    .ifPresent(sources::add);
        }
        String current = secret(environment, ClusterSecret.VARIABLE);
        String directory = environment.getOrDefault("CREDENTIALS_DIRECTORY", "");
        Path credential = Path.of(directory, "cluster-secret");
        if (!directory.isEmpty() && !Files.notExists(credential)) {
            String loaded = read(credential, "the systemd credential");
            if (!current.isEmpty() && !current.equals(loaded)) {
                throw new OperatorException(
                        ClusterSecret.VARIABLE
                                + " and the systemd credential cluster-secret (usually /etc/cyxcloud/cluster-secret) differ. Put the cluster's secret in the credential's file, and remove the variable");
            }
            current = loaded;
            sources.add(Path.of("/etc/cyxcloud")); // systemd passes a copy in memory
        }
        return new ClusterSecret(current, secret(environment, ClusterSecret.PREVIOUS), sources);
    }

    private static String secret(Map<String, String> environment, String name) {
        String file = file(environment, name);
        if (file.isEmpty()) {
            return environment.getOrDefault(name, "").strip();
        }
        Path mounted = CONTAINER_SECRETS.resolve(file);
        boolean isMounted = name.startsWith(MINIO) && Files.exists(mounted);
        return read(isMounted ? mounted : Path.of(file), name + FILE);
    }

    private static String read(Path file, String origin) {
        try (var in = Files.newInputStream(file)) {
            String text = new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.UTF_8).strip();
            if (text.isEmpty() || in.read() >= 0) {
                throw new OperatorException(
                        "%s: %s is empty or exceeds %d bytes"
                                .formatted(origin, file, FILE_BYTES_MAX));
            }
            return text;
        } catch (IOException e) {
            throw new OperatorException("%s cannot be read: %s".formatted(origin, e), e);
        }
    }

    private static String file(Map<String, String> environment, String name) {
        String file = environment.getOrDefault(name + FILE, "");
        if (!file.isEmpty() && !environment.getOrDefault(name, "").isEmpty()) {
            throw new OperatorException("set either %s or %s%s".formatted(name, name, FILE));
        }
        return file;
    }
}
