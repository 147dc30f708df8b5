package io.cyxcloud.runtime.config;

import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.runtime.access.ClusterTls;
import io.cyxcloud.shardstore.client.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The complete configuration, with the same structure as the YAML file. Each role reads the
 * sections that it needs and translates them into its module's own configuration.
 */
public record CyxConfig(
        @Doc("address and location of this process") MachineConfig machine,
        @Doc("history of deleted and overwritten objects, and purges") History history,
        @Doc("connection to Kafka, which holds the event log; used by every role") Kafka kafka,
        @Doc("checkpoints, archive and truncation of the log; used by the metadata instances")
                LogConfig log,
        @Doc("Avro schemas of the event log; they are built in, so a registry is optional")
                Schema schema,
        @Doc("the embedded Kafka broker that `cyxcloud role broker` runs") Broker broker,
        @Doc("settings that must be the same in all processes") Cluster cluster,
        @Doc("disks that store shards") Disk disk,
        @Doc("relay for disks that cannot accept inbound connections; see disk.relays") Relay relay,
        @Doc("metadata instance: the log folds and their query server") Metadata metadata,
        @Doc("repair of lost and corrupt shards, and rebalancing") Repair repair,
        @Doc("S3 gateway") Gateway gateway,
        @Doc("web console") Console console,
        @Doc("projection of the event log into PostgreSQL tables") Projection projection,
        @Doc("targets for S3 event notifications") Notifications notifications,
        @Doc("data path of gateways and repair agents") Ingest ingest,
        @Doc("connections from this process to disks") Net net,
        @Doc("this process's identity for mutual TLS") Tls tls,
        @Doc("metrics and health endpoints (plain HTTP) of every process except the broker")
                Metrics metrics,
        @Doc("OpenTelemetry request tracing") Traces traces) {
    /** Kafka clients use this process's certificate, unless a security protocol is configured. */
    public CyxConfig {
        kafka = kafka.withProperties(ClusterTls.clientProperties(kafka.properties(), tls.files()));
    }

    /** Returns the data directories of a separate disk role. */
    public List<Path> diskDirs() {
        return disk.dataDirs().isEmpty()
                ? List.of(machine.dataDir().resolve("disk"))
                : disk.dataDirs();
    }

    /** Settings for deleted and overwritten objects. */
    public record History(
            @Doc("how long deleted and overwritten objects stay readable") @Default("7d")
                    Duration window,
            @Doc(
                            "trim history automatically while more than a fifth of the disks are at least this many percent full; 0: never")
                    @Default("0")
                    @Range(min = "0", max = "100")
                    int autoTrimPercent,
            @Doc("most recent history that an automatic trim keeps") @Default("1h")
                    Duration autoTrimKeep,
            @Doc("time within which a purge removes the object from all disks") @Default("24h")
                    Duration purgeDeadline) {}

    /** Connection and topic settings for Kafka. */
    public record Kafka(
            @Doc("comma-separated host:port list of brokers") @Default("127.0.0.1:9092")
                    String bootstrapServers,
            @Doc(
                            "text before the name of every topic, group and transactional id, such as prod."
                                    + " for clusters that share a Kafka; cannot be changed once the topics exist")
                    @Default("")
                    String topicPrefix,
            @Doc("replication factor of the topics that `topics create` creates")
                    @Default("3")
                    @Range(min = "1", max = "9")
                    int replicationFactor,
            @Doc(
                            "initial number of partitions of the topics keyed by object or stream, 1 on a server; 'cyxcloud topics grow' raises it later")
                    @Default("4")
                    @Range(min = "1", max = "64")
                    int partitions,
            @Doc(
                            "size above which heartbeats, disk commands and membership commands each expire before their three days; applies when the topics are created")
                    @Default("2GiB")
                    @Internal
                    ByteSize transientSize,
            @Doc("how long startup may go without progress before it fails")
                    @Default("5m")
                    @Range(min = "1ms")
                    Duration waitMax,
            @Doc(
                            "new objects are rejected while a broker's disk has less free space;"
                                    + " 0: a 32nd of the disk, between 32MiB and 512MiB")
                    @Default("0")
                    ByteSize diskFreeMin,
            @Doc(
                            "additional Kafka client properties. Clients use mutual TLS with the tls section's files, unless this sets security.protocol for an external Kafka")
                    @Default("")
                    Map<String, String> properties) {
        /** Returns the same settings for another list of brokers. */
        public Kafka withBrokers(String brokers) {
            return with(brokers, properties);
        }

        private Kafka withProperties(Map<String, String> all) {
            return with(bootstrapServers, all);
        }

        private Kafka with(String brokers, Map<String, String> all) {
            return new Kafka(
                    brokers,
                    topicPrefix,
                    replicationFactor,
                    partitions,
                    transientSize,
                    waitMax,
                    diskFreeMin,
                    all);
        }

        public Kafka {
            try {
                TopicPrefix.validate(topicPrefix);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("topicPrefix " + e.getMessage(), e);
            }
        }
    }

    /** Settings for the event log's schemas. */
    public record Schema(
            @Doc("schema registry for external consumers of the log") Registry registry) {}

    /** An optional external schema registry. */
    public record Registry(
            @Doc("Apicurio Registry to publish the schemas to, as http://HOST:PORT; empty: none")
                    @Default("")
                    String url) {}

    /** The embedded Kafka broker, which runs in KRaft combined mode (broker and controller). */
    public record Broker(
            @Doc("KRaft controller port") @Default("9093") @Range(min = "0", max = "65535")
                    int controllerPort,
            @Doc("broker id, unique in the cluster") @Default("1") @Range(min = "1", max = "1000")
                    int id,
            @Doc("comma-separated id@host:controllerPort list of all brokers; empty: single broker")
                    @Default("")
                    List<String> voters,
            @Doc(
                            "Kafka cluster id (22 characters), the same for all brokers; a single"
                                    + " broker generates its own")
                    @Default("")
                    String clusterId) {
        public static final int PORT = 9092;
    }

    /** Settings that must be the same in all processes. */
    public record Cluster(
            @Doc(
                            "failure detection profile. normal: detects a failed disk within 10 s"
                                    + " and tolerates 3 s pauses; fast: within 3 s, tolerates 1 s"
                                    + " pauses")
                    @Default("normal")
                    FailureDetectionProfile detection,
            @Doc(
                            "regions as name=datacenters, such as eu-west-1=dc1+dc2. A bucket's"
                                    + " LocationConstraint selects a region, and its objects stay"
                                    + " there. gateway.region is also a region, and spans all"
                                    + " datacenters unless it is listed here")
                    @Default("")
                    Map<String, String> regions,
            @Doc(
                            "writes are rejected until this many disks have ever joined, so that a new"
                                    + " cluster's first data does not get the scheme of a smaller one")
                    @Default("1")
                    @Range(min = "1", max = "10000")
                    int disksMin) {}

    /** Settings of a disk. */
    public record Disk(
            @Doc(
                            "separate roles: id that is unique in the cluster, and equals the name in the certificate")
                    @Default("disk-1")
                    String id,
            @Doc(
                            "name of a file system that this disk shares with other disks of its"
                                    + " machine, so that its capacity is counted once; empty: not shared")
                    @Default("")
                    @Internal
                    String fileSystem,
            @Doc(
                            "comma-separated host:port list of relays, for a disk that cannot"
                                    + " accept inbound connections (such as behind NAT). The disk"
                                    + " registers with the first relay that accepts it and does not"
                                    + " listen itself; empty: listen on machine.address")
                    @Default("")
                    List<String> relays,
            @Doc(
                            "separate roles: directories for shards, one per drive, which the cluster treats as one disk; empty: disk in machine.dataDir")
                    @Default("")
                    List<Path> dataDirs,
            @Doc(
                            "maximum bytes to store on a disk, divided equally among disk.dataDirs; 0: no limit but the file system")
                    @Default("0")
                    ByteSize capacity,
            @Doc("new shards are rejected while the file system has less free space")
                    @Default("64MiB")
                    ByteSize freeMin,
            @Doc("scrub period: every shard is read and verified once per period")
                    @Default("7d")
                    @Range(min = "1s")
                    Duration scrubPeriod,
            @Doc("interval at which the shards on disk are reconciled with metadata")
                    @Default("1d")
                    @Internal
                    @Range(min = "1ms")
                    Duration reconcileEvery) {
        public static final int PORT = 7101;
    }

    /** Settings of a relay. */
    public record Relay(
            @Doc(
                            "maximum concurrent connections to disks; one disk may use an eighth of"
                                    + " them. Each buffers up to 256 KiB while one end is not reading")
                    @Default("2048")
                    @Range(min = "1", max = "100000")
                    int connectionsMax) {
        public static final int PORT = 7201;
    }

    /** Settings of a metadata instance. */
    public record Metadata(
            @Doc("standby replicas per partition, which take over on failure; 0 to 2")
                    @Default("1")
                    @Range(min = "0", max = "2")
                    int standbys,
            @Doc("Kafka Streams threads; 0: from the resource budget")
                    @Default("0")
                    @Range(min = "0", max = "32")
                    int threads,
            @Doc(
                            "off-heap memory for the state stores, at least 48MiB; 0: from the resource budget")
                    @Default("0")
                    ByteSize cache,
            @Doc(
                            "time without heartbeats after which an instance loses its partitions;"
                                    + " brokers reject values below"
                                    + " group.min.session.timeout.ms")
                    @Default("6s")
                    @Range(min = "3s", max = "30s")
                    Duration sessionTimeout,
            @Doc(
                            "longest stop of the cluster after which log time catches up by itself;"
                                    + " a longer one needs 'cyxcloud log confirm-clock'")
                    @Default("3d")
                    Duration downtimeMax,
            @Doc(
                            "time after which shards with no placement record in the log are"
                                    + " deleted; must exceed every gateway's ingest.lease")
                    @Default("8d")
                    @Internal
                    Duration unplacedRetention,
            @Doc(
                            "length of a day in bucket lifecycle rules that are set from now on;"
                                    + " use less than 1d only in tests")
                    @Default("1d")
                    @Internal
                    @Range(min = "1ms")
                    Duration lifecycleDay,
            @Doc(
                            "minimum duration of a drain, so that all writers learn of it; use less"
                                    + " than 45s only in tests")
                    @Default("45s")
                    @Internal
                    Duration drainMin,
            @Doc("comma-separated host:port list of query servers, used by all other roles")
                    @Default("127.0.0.1:7001")
                    String query) {
        public static final int PORT = 7001;
    }

    /** Settings of repair and rebalancing. */
    public record Repair(
            @Doc("how long to wait for a failed disk to return before its shards are rebuilt")
                    @Default("15m")
                    Duration grace,
            @Doc(
                            "maximum concurrent chunk repairs scheduled by this process, counting a large chunk"
                                    + " once per 4MiB; a quarter of them may write to one disk, and half"
                                    + " of their bytes may enter one datacenter from others")
                    @Default("64")
                    @Range(min = "1", max = "1024")
                    int inFlightMax,
            @Doc(
                            "lowest percentage of the repair and rebalancing limits that the"
                                    + " throttle allows when gateway requests slow down; 100: never"
                                    + " throttle")
                    @Default("12")
                    @Range(min = "1", max = "100")
                    int throttleFloorPercent,
            @Doc(
                            "maximum bytes per hour that rebalancing moves to and from one disk; 0: as fast as requests allow, and at least 10GB")
                    @Default("0")
                    ByteSize rebalanceBytesPerHour,
            @Doc(
                            "maximum bytes per hour that rebalancing moves between one datacenter"
                                    + " and the others")
                    @Default("100GB")
                    @Range(min = "1")
                    ByteSize rebalanceLinkBytesPerHour,
            @Doc("how long all disks must have been unchanged and up before data is re-encoded")
                    @Default("1m")
                    @Internal
                    Duration reencodeAfter,
            @Doc("maximum data per hour, without parity, that is re-encoded; 0: none")
                    @Default("4TB")
                    ByteSize reencodeBytesPerHour,
            @Doc(
                            "how long the old shards of re-encoded data are kept; must exceed the age of"
                                    + " any backup of the log that is to be restored")
                    @Default("15m")
                    Duration reencodeKeepOld) {}

    /** Settings of the S3 gateway. */
    public record Gateway(
            @Doc("address to listen on") @Default("127.0.0.1") String host,
            @Doc("port to listen on") @Default("9000") @Range(min = "0", max = "65535") int port,
            @Doc("default region for new buckets; see cluster.regions") @Default("us-east-1")
                    String region,
            @Doc(
                            "reject requests that are signed for a region other than gateway.region and cluster.regions")
                    @Default("false")
                    boolean strictRegion,
            @Doc("accept Signature Version 2, with which boto3 presigns URLs by default")
                    @Default("true")
                    boolean signatureV2,
            @Doc("domain names of the endpoint, for virtual-hosted-style requests (BUCKET.DOMAIN)")
                    @Default("localhost,s3.localhost")
                    List<String> domains,
            @Doc("domain names of the static website endpoint (BUCKET.DOMAIN)")
                    @Default("web.localhost")
                    List<String> websiteDomains,
            @Doc(
                            "the class that stores each of S3's storage classes, such as GLACIER=LOCAL, the same on all gateways and workers; unlisted ones are stored as STANDARD")
                    @Default("")
                    Map<String, String> storageClasses,
            @Doc(
                            "S3 Object Ownership setting of new buckets, which determines who owns"
                                    + " objects and whether ACLs apply")
                    @Default("BucketOwnerEnforced")
                    String ownership,
            @Doc(
                            "accept uploads with a public canned ACL, such as public-read, and keep the objects private, as MinIO does")
                    @Default("false")
                    boolean ignorePublicAcls,
            @Doc(
                            "PEM file with the endpoint's TLS certificate chain, or self-signed (server only); empty: plain HTTP")
                    @Default("")
                    String tlsCertificate,
            @Doc("PEM file with the certificate's private key, unencrypted") @Default("")
                    String tlsKey,
            @Doc(
                            "addresses or CIDR ranges of the reverse proxies that may report a"
                                    + " client's address and protocol")
                    @Default("")
                    List<String> trustedProxies,
            @Doc(
                            "headers that the trusted proxies set: x-forwarded (X-Forwarded-For and"
                                    + " X-Forwarded-Proto) or forwarded (RFC 7239)")
                    @Default("x-forwarded")
                    String proxyHeaders,
            @Doc(
                            "allow SSE-C keys from clients that use plain HTTP; always allowed from"
                                    + " the local machine")
                    @Default("false")
                    boolean customerKeysInClear,
            @Doc(
                            "rate limit per access key and gateway, in requests per second; excess"
                                    + " requests get SlowDown; 0: no limit")
                    @Default("0")
                    @Range(min = "0", max = "1000000")
                    int requestsPerSecondMax,
            @Doc(
                            "maximum concurrent requests per access key and gateway; excess"
                                    + " requests get SlowDown; 0: no limit")
                    @Default("0")
                    @Range(min = "0", max = "1000000")
                    int requestsPerKeyMax,
            @Doc(
                            "time after which a copy or a multipart completion responds with 200 and keep-alive"
                                    + " whitespace, and reports any error in the body; 0s: never")
                    @Default("1500ms")
                    Duration keepAliveAfter,
            @Doc("maximum buckets per user, unless the user's quota overrides it; 0: no limit")
                    @Default("10000")
                    @Range(min = "0", max = "1000000000")
                    @Internal
                    int bucketsPerUserMax,
            @Doc("write every request to cyx.access-log") @Default("true") boolean accessLog,
            @Doc(
                            "interval at which server access logs are delivered for buckets with"
                                    + " logging enabled; requires accessLog")
                    @Default("5m")
                    @Internal
                    Duration bucketLogEvery,
            @Doc(
                            "OpenID Connect issuers whose tokens may assume roles, as"
                                    + " URL=audiences; separate audiences with spaces")
                    @Default("")
                    Map<String, String> tokenIssuers,
            @Doc(
                            "the console as browsers reach it, to which the endpoint's root redirects: a URL, which OpenID Connect requires, or a port on the same host; empty: none, except that a server uses its console")
                    @Default("")
                    String console,
            @Doc("file with the root access key and secret, mode 600") @Default("data/credentials")
                    Path credentials) {}

    /** Settings of the web console. The key pair in {@code gateway.credentials} has full access. */
    public record Console(
            @Doc("address to listen on; with TLS if gateway.tlsCertificate is set")
                    @Default("127.0.0.1")
                    String host,
            @Doc("port to listen on") @Default("9001") @Range(min = "0", max = "65535") int port,
            @Doc(
                            "URL at which consoles and workers reach a gateway; empty: gateway.host and gateway.port")
                    @Default("")
                    String gateway,
            @Doc(
                            "S3 endpoint in share links and presigned URLs: a URL, or a port on the host that the browser uses; empty: the gateway's port")
                    @Default("")
                    String publicEndpoint,
            @Doc("issuer URL for sign-in by OpenID Connect; empty: key pairs only") @Default("")
                    String oidcIssuer,
            @Doc("client id of the console at the issuer") @Default("") String oidcClientId,
            @Doc("file with the client secret; empty: a public client") @Default("")
                    String oidcClientSecretFile,
            @Doc("scopes to request, separated by spaces") @Default("openid profile email")
                    String oidcScopes,
            @Doc("claim of the ID token that lists the user's groups") @Default("groups")
                    String oidcGroupsClaim,
            @Doc("policies of each group, as group=policy names separated by spaces") @Default("")
                    Map<String, String> oidcPolicies) {}

    /** Settings of the PostgreSQL projection. */
    public record Projection(
            @Doc(
                            "database URL, as jdbc:postgresql://HOST:PORT/NAME?user=USER; a server runs the projection if it is set")
                    @Default("")
                    String jdbcUrl,
            @Doc(
                            "file with the database password, mode 600; empty: no password, or the"
                                    + " one in the URL")
                    @Default("")
                    String passwordFile,
            @Doc("how long gateway requests are retained in the tables") @Default("3d")
                    Duration accessLogRetention) {}

    /** Targets of bucket notifications. Gateways, workers and consoles need the same targets. */
    public record Notifications(
            @Doc(
                            "targets as name=address, where address is http://HOST/PATH,"
                                    + " https://HOST/PATH or kafka:TOPIC. Buckets refer to them as"
                                    + " arn:aws:sns:::NAME or arn:aws:sqs:::NAME")
                    @Default("")
                    Map<String, String> targets) {}

    /** Settings of the data path. */
    public record Ingest(
            @Doc(
                            "plaintext size of a chunk, the unit of placement and repair, up to"
                                    + " 32MiB; 0: 32MiB, or less for slow clients")
                    @Default("0")
                    @Internal
                    ByteSize chunkSize,
            @Doc(
                            "stripes of about 1MiB that an upload sends ahead; at least bandwidth times latency to the disks")
                    @Default("4")
                    @Range(min = "2", max = "64")
                    int stripesInFlightMax,
            @Doc("objects up to this size are stored in the log until they are packed")
                    @Default("16KiB")
                    @Range(min = "0", max = "64KiB")
                    ByteSize inlineSizeMax,
            @Doc("age at which inline objects are moved into packs and small packs are merged")
                    @Default("10s")
                    @Internal
                    Duration packAfter,
            @Doc("how often workers look for objects to pack and for due inventory reports")
                    @Default("15s")
                    @Internal
                    @Range(min = "1ms")
                    Duration packEvery,
            @Doc(
                            "maximum bytes of request bodies buffered per process; writers wait"
                                    + " beyond this limit; 0: from the resource budget")
                    @Default("0")
                    @Range(min = "0", max = "64GiB")
                    ByteSize bytesInFlightMax,
            @Doc("time within which an upload must be committed")
                    @Default("1d")
                    @Range(min = "1ms", max = "7d")
                    Duration lease,
            @Doc("master key file, whose keys wrap the data keys; init creates it, roles never do")
                    @Default("data/keys/master.key")
                    Path keyFile,
            @Doc(
                            "file with the passphrase that unlocks keyFile, mode 600; empty:"
                                    + " keyFile is not locked")
                    @Default("")
                    Path keyPassphrase) {}

    /** Settings for connections to disks, which listen on the same port for TCP and UDP. */
    public record Net(
            @Doc(
                            "transport to disks. auto: direct calls within a process, TCP"
                                    + " within a datacenter and QUIC between datacenters;"
                                    + " quic falls back to tcp")
                    @Default("auto")
                    Transport transport,
            @Doc(
                            "address on which disks and metadata instances listen; empty:"
                                    + " the one that they advertise")
                    @Default("")
                    @Internal
                    String listenAddress,
            @Doc("largest UDP payload that the network paths carry, in bytes")
                    @Default("1350")
                    @Range(min = "1200", max = "16000")
                    int datagramBytes) {}

    /** PEM files for mutual TLS, as created by {@code cyxcloud pki issue}. */
    public record Tls(
            @Doc("this process's certificate") @Default("data/pki/process.crt") Path certificate,
            @Doc("this process's private key, PKCS#8, mode 600") @Default("data/pki/process.key")
                    Path key,
            @Doc("certificate of the cluster's CA") @Default("data/pki/ca.crt") Path authority) {
        /** Returns the paths, without checking that the files exist. */
        public TlsFiles files() {
            return new TlsFiles(certificate, key, authority);
        }
    }

    /** Settings of the server for {@code /metrics}, {@code /healthz} and {@code /readyz}. */
    public record Metrics(
            @Doc("address to listen on") @Default("127.0.0.1") String host,
            @Doc(
                            "port to listen on; 0: 9600 for server, 9601 metadata, 9602 disk, 9603"
                                    + " repair, 9604 gateway, 9605 console, 9606 projection,"
                                    + " 9608 relay, 9609 worker, or a free port if"
                                    + " that one is in use")
                    @Default("0")
                    @Range(min = "0", max = "65535")
                    int port,
            @Doc("file to write the address to, for Prometheus file_sd_configs; empty: none")
                    @Default("")
                    Path targetFile) {}

    /** Settings for distributed tracing of a sample of requests. */
    public record Traces(
            @Doc("OTLP/HTTP collector, as http://HOST:4318/v1/traces; empty: tracing is off")
                    @Default("")
                    String endpoint,
            @Doc(
                            "traces sampled per million requests and repairs; only the settings of"
                                    + " gateways and repair agents apply")
                    @Default("1000")
                    @Range(min = "0", max = "1000000")
                    int perMillion) {}
}
