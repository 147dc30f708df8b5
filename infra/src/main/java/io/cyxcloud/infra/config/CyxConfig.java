package io.cyxcloud.infra.config;

import io.cyxcloud.shardstore.client.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Everything that can be configured, as it stands in the file. Each role reads the sections it
 * needs and translates them to its module's own configuration.
 */
public record CyxConfig(
        @Doc("the log that every role reads and writes") Kafka kafka,
        @Doc("the log's Avro schemas; every process has its own, no registry is needed")
                Schema schema,
        @Doc("the Kafka broker that `cyxcloud broker` runs") Broker broker,
        @Doc("what nodes and metadata have to agree on") Cluster cluster,
        @Doc("a storage node") Node node,
        @Doc("where nodes are reached that take no connections, see node.relays") Relay relay,
        @Doc("metadata: the folds of the log and their query server") Placement placement,
        @Doc("rebuilding lost and corrupt shards") Repair repair,
        @Doc("the S3 API") Gateway gateway,
        @Doc("the web console") Console console,
        @Doc("the log as tables, for queries") Projection projection,
        @Doc("whom buckets can tell of their objects") Notifications notifications,
        @Doc("the data path of gateways and repair agents") Ingest ingest,
        @Doc("how this process reaches storage nodes") Net net,
        @Doc("this process's certificate") Tls tls,
        @Doc("what every process but the broker tells of itself, in plain HTTP") Metrics metrics,
        @Doc("where the time of single requests goes, for OpenTelemetry") Traces traces,
        @Doc("the cluster of `cyxcloud dev`") Dev dev) {

    /** How to reach the log. */
    public record Kafka(
            @Doc("brokers, host:port, comma-separated") @Default("127.0.0.1:9092")
                    String bootstrapServers,
            @Doc("replicas of each topic that `topics create` makes; dev uses 1")
                    @Default("3")
                    @Range(min = 1, max = 9)
                    int replicationFactor,
            @Doc("partitions of the topics keyed by object; fixed once the topics exist")
                    @Default("4")
                    @Range(min = 1, max = 1024)
                    int objectPartitions,
            @Doc("partitions of the topics keyed by stream; fixed once the topics exist")
                    @Default("4")
                    @Range(min = 1, max = 1024)
                    int chunkPartitions,
            @Doc("how long startup may go without progress before it fails") @Default("5m")
                    Duration waitMax,
            @Doc(
                            "new objects are rejected while a broker's disk has less free space;"
                                    + " 0: a 32nd of the disk, between 32MiB and 512MiB")
                    @Default("0")
                    ByteSize diskFreeMin,
            @Doc("further Kafka client properties, such as security.protocol") @Default("")
                    Map<String, String> properties) {}

    /** The log's schemas. */
    public record Schema(@Doc("for others that read the log") Registry registry) {}

    /** A schema registry. */
    public record Registry(
            @Doc("Apicurio Registry that is given the schemas, http://HOST:PORT; empty: none")
                    @Default("")
                    String url) {}

    /** The broker of one's own: KRaft, broker and controller in one. */
    public record Broker(
            @Doc("address it listens on and tells clients") @Default("127.0.0.1") String host,
            @Doc("port for clients; 0 in dev: a free one, chosen once")
                    @Default("9092")
                    @Range(min = 0, max = 65_535)
                    int port,
            @Doc("port of the KRaft controller; 0 in dev: a free one, chosen once")
                    @Default("9093")
                    @Range(min = 0, max = 65_535)
                    int controllerPort,
            @Doc("number among the brokers of the cluster")
                    @Default("1")
                    @Range(min = 1, max = 1000)
                    int id,
            @Doc("id@host:controllerPort of every broker, comma-separated; when empty: it is alone")
                    @Default("")
                    List<String> voters,
            @Doc("the cluster's id, 22 characters, one for all brokers; alone, it makes its own")
                    @Default("")
                    String clusterId,
            @Doc("rack it stands in; replicas go to different ones") @Default("") String rack,
            @Doc("folder of the log; formatted on first start") @Default("data/broker")
                    Path dataDir,
            @Doc("size of a segment of a topic's log") @Default("64MiB") ByteSize segmentSize) {}

    /** The same in all processes. */
    public record Cluster(
            @Doc(
                            "normal: a node that fails is known to have within 10 s, a pause of 3 s"
                                    + " is no failure; fast: within 3 s, a pause of 1 s is none")
                    @Default("normal")
                    Detection detection,
            @Doc(
                            "name=datacenters of each region, as in eu-west-1=dc1+dc2: a bucket's"
                                    + " LocationConstraint names one, and its objects stay there."
                                    + " gateway.region is one, too, with all datacenters unless"
                                    + " some are named here")
                    @Default("")
                    Map<String, String> regions) {}

    /** One storage node. */
    public record Node(
            @Doc("name, unique in the cluster, also in its certificate") @Default("node-1")
                    String id,
            @Doc("datacenter it stands in") @Default("dc1") String datacenter,
            @Doc("rack it stands in") @Default("r1") String rack,
            @Doc("address it listens on and tells the cluster") @Default("127.0.0.1") String host,
            @Doc("port of the shard protocol") @Default("7101") @Range(min = 1, max = 65_535)
                    int port,
            @Doc(
                            "relays, host:port, comma-separated, for a node that others cannot"
                                    + " connect to, as behind NAT: it is reached at the first that"
                                    + " takes it, and does not listen; empty: at host and port")
                    @Default("")
                    List<String> relays,
            @Doc("folder of its shards") @Default("data/node-1") Path dataDir,
            @Doc("folders of its shards, one a disk; when empty: dataDir") @Default("")
                    List<String> dataDirs,
            @Doc("bytes it may store, in equal parts on its disks; 0: what they have") @Default("0")
                    ByteSize capacity,
            @Doc("new shards are rejected while the file system has less free space")
                    @Default("64MiB")
                    ByteSize diskFreeMin,
            @Doc("every shard is read and verified once in this time") @Default("7d")
                    Duration scrubPeriod,
            @Doc("what is on the disks is compared with what metadata knows this often")
                    @Default("1d")
                    Duration reconcileEvery,
            @Doc(
                            "bytes that it gives, beside its capacity, to a copy of the event log"
                                    + " for `cyxcloud salvage`; 0: it keeps none. Three nodes are"
                                    + " enough")
                    @Default("0")
                    ByteSize logCopyMax,
            @Doc("how far the copy may be behind the log") @Default("10s") Duration logCopyEvery) {}

    /** A relay. */
    public record Relay(
            @Doc("address it listens on") @Default("127.0.0.1") String host,
            @Doc("port for nodes and for those who want to reach them, TCP")
                    @Default("7201")
                    @Range(min = 1, max = 65_535)
                    int port,
            @Doc(
                            "connections to nodes at once, to one node an eighth of them; while an"
                                    + " end does not read, each takes up to 256 KiB of memory")
                    @Default("2048")
                    @Range(min = 1, max = 100_000)
                    int connectionsMax) {}

    /** Metadata. */
    public record Placement(
            @Doc("address of the query server") @Default("127.0.0.1") String host,
            @Doc("port of the query server; 0 in dev: a free one, chosen once")
                    @Default("7001")
                    @Range(min = 0, max = 65_535)
                    int port,
            @Doc("folder of the state stores; the log rebuilds them") @Default("data/placement")
                    Path dataDir,
            @Doc("instances that follow each partition, ready to take it over; 0 to 2")
                    @Default("1")
                    @Range(min = 0, max = 2)
                    int standbys,
            @Doc("threads that fold; best one for each object and chunk partition that it owns")
                    @Default("8")
                    @Range(min = 1, max = 32)
                    int threads,
            @Doc(
                            "memory for rows, beside the heap; 48MiB or more. 0: a 32nd of what machine"
                                    + " or container has, but 48MiB in a process with other roles")
                    @Default("0")
                    ByteSize cache,
            @Doc("rack it stands in; standbys go to other ones where there are any") @Default("")
                    String rack,
            @Doc(
                            "an instance that is silent for so long loses its partitions; 3s to"
                                    + " 30s. Brokers refuse less than group.min.session.timeout.ms")
                    @Default("6s")
                    Duration sessionTimeout,
            @Doc("how long the shards of deleted and overwritten objects are kept") @Default("7d")
                    Duration horizon,
            @Doc(
                            "trim history automatically while more than a fifth of the nodes are"
                                    + " at least this many percent full; 0: never")
                    @Default("0")
                    @Range(min = 0, max = 100)
                    int autoTrimPercent,
            @Doc("the most recent history, which an automatic trim keeps") @Default("1h")
                    Duration autoTrimKeep,
            @Doc(
                            "shards whose placement never came to the log are deleted after this;"
                                    + " more than any gateway's ingest.lease")
                    @Default("8d")
                    Duration unplacedKept,
            @Doc(
                            "how long a day of bucket lifecycles takes, for those that are put from"
                                    + " now on; less than 1d is for tests")
                    @Default("1d")
                    Duration lifecycleDay,
            @Doc(
                            "a drain takes at least this long, in which writers come to know of it;"
                                    + " less than 45s is for tests")
                    @Default("45s")
                    Duration drainMin,
            @Doc("query servers, host:port, comma-separated, for all other roles")
                    @Default("127.0.0.1:7001")
                    String query) {}

    /** Repair. */
    public record Repair(
            @Doc("folder of the state stores; the log rebuilds them") @Default("data/repair")
                    Path dataDir,
            @Doc("a failed node may return within this time before its shards are rebuilt")
                    @Default("15m")
                    Duration grace,
            @Doc("chunks under repair at once, of those this process decides about")
                    @Default("64")
                    @Range(min = 1, max = 1024)
                    int inFlightMax,
            @Doc("of these, with shards for the same node")
                    @Default("16")
                    @Range(min = 1, max = 1024)
                    int inFlightPerNodeMax,
            @Doc("bytes that they read and write") @Default("256MiB") ByteSize bytesInFlightMax,
            @Doc("bytes that they write to one node") @Default("64MiB")
                    ByteSize bytesInFlightPerNodeMax,
            @Doc("bytes that one datacenter gets from others for them") @Default("128MiB")
                    ByteSize bytesInFlightPerLinkMax,
            @Doc(
                            "percent of these limits and of balancing's that are used however long"
                                    + " reads of gateways take; 100: they are not heeded")
                    @Default("12")
                    @Range(min = 1, max = 100)
                    int paceFloorPercent,
            @Doc("bytes that a node gives and takes in an hour while nodes are balanced")
                    @Default("10GB")
                    ByteSize rebalanceBytesPerHour,
            @Doc("the same of a datacenter, from and to others") @Default("100GB")
                    ByteSize rebalanceLinkBytesPerHour,
            @Doc(
                            "nodes are balanced when one uses so many percent of its capacity more"
                                    + " or less than all do; until half of that is left")
                    @Default("5")
                    @Range(min = 1, max = 50)
                    int rebalanceSkewPercent) {}

    /** The S3 side. */
    public record Gateway(
            @Doc("address it listens on") @Default("127.0.0.1") String host,
            @Doc("port it listens on; 0 in dev: a free one, chosen once")
                    @Default("9000")
                    @Range(min = 0, max = 65_535)
                    int port,
            @Doc("region of buckets that ask for none, see cluster.regions") @Default("us-east-1")
                    String region,
            @Doc("names of the endpoint: bucket.NAME names a bucket, too")
                    @Default("localhost,s3.localhost")
                    List<String> domains,
            @Doc("names under which buckets are websites: bucket.NAME") @Default("web.localhost")
                    List<String> websiteDomains,
            @Doc("whose objects are in new buckets, and whether access lists count: S3's names")
                    @Default("BucketOwnerEnforced")
                    String ownership,
            @Doc("PEM file of the endpoint's certificate chain, for TLS; when empty: plain HTTP")
                    @Default("")
                    String tlsCertificate,
            @Doc("PEM file of its key, without a passphrase") @Default("") String tlsKey,
            @Doc(
                            "whether clients may send encryption keys of theirs (SSE-C) without"
                                    + " TLS, as through a proxy that ends it; from this machine they"
                                    + " always may")
                    @Default("false")
                    boolean customerKeysInClear,
            @Doc(
                            "requests of one access key that a gateway answers in a second, others"
                                    + " get SlowDown; 0: as many as it can")
                    @Default("0")
                    @Range(min = 0, max = 1_000_000)
                    int requestsPerSecondMax,
            @Doc(
                            "requests of one access key that a gateway has open at once, others get"
                                    + " SlowDown; 0: as many as it can")
                    @Default("0")
                    @Range(min = 0, max = 1_000_000)
                    int requestsPerKeyMax,
            @Doc("buckets that a user may own, unless the user's quota names a number; 0: no limit")
                    @Default("10000")
                    @Range(min = 0, max = 1_000_000_000)
                    int bucketsPerUserMax,
            @Doc("whether each request is written to cyx.access-log") @Default("true")
                    boolean accessLog,
            @Doc(
                            "how often buckets that log their requests get an object with them; needs accessLog")
                    @Default("5m")
                    Duration bucketLogEvery,
            @Doc(
                            "URL=audiences of each OpenID Connect issuer whose tokens may assume"
                                    + " roles; audiences with blanks between them")
                    @Default("")
                    Map<String, String> tokenIssuers,
            @Doc("file with the root access key and secret, mode 600") @Default("data/credentials")
                    Path credentials) {}

    /** The web console; the key pair of {@code gateway.credentials} sees everything. */
    public record Console(
            @Doc("address it listens on, plain HTTP") @Default("127.0.0.1") String host,
            @Doc("port it listens on; in dev, when it is in use: a free one")
                    @Default("9001")
                    @Range(min = 0, max = 65_535)
                    int port,
            @Doc(
                            "file like gateway.credentials, of a key pair that is shown the cluster's"
                                    + " health and nothing of what is stored; empty: none")
                    @Default("")
                    String healthCredentials) {}

    /** The log as tables of a PostgreSQL database. */
    public record Projection(
            @Doc("the database, jdbc:postgresql://HOST:PORT/NAME; empty in dev: one of its own")
                    @Default("")
                    String jdbcUrl,
            @Doc("who asks it; empty: as the URL says, or the user of the machine") @Default("")
                    String user,
            @Doc("file, mode 600, with the password; empty: none, or as the URL says") @Default("")
                    String passwordFile,
            @Doc("how long requests to gateways are among the tables") @Default("3d")
                    Duration accessLogKept) {}

    /** Targets of bucket notifications; gateways and `cyxcloud notifications` need the same. */
    public record Notifications(
            @Doc(
                            "name=address of each: http://HOST/PATH, https://HOST/PATH or"
                                    + " kafka:TOPIC. Buckets name them arn:aws:sns:::NAME or"
                                    + " arn:aws:sqs:::NAME")
                    @Default("")
                    Map<String, String> targets) {}

    /** The data path. */
    public record Ingest(
            @Doc("plaintext of a chunk, the unit of erasure coding; 0: by bandwidth and latency")
                    @Default("0")
                    ByteSize chunkSize,
            @Doc("bytes a second of the path to the nodes") @Default("1GiB") ByteSize bandwidth,
            @Doc("time until a node has answered") @Default("4ms") Duration latency,
            @Doc("a chunk chosen by bandwidth and latency is not smaller than this")
                    @Default("1MiB")
                    ByteSize chunkSizeMin,
            @Doc("objects up to this size travel in the log, not in shards") @Default("16KiB")
                    ByteSize inlineSizeMax,
            @Doc("bodies in memory in one process, beyond it writers wait") @Default("192MiB")
                    ByteSize bytesInFlightMax,
            @Doc("cores that code and hash chunks at once; 0: all")
                    @Default("0")
                    @Range(min = 0, max = 1024)
                    int cores,
            @Doc("an upload is committed within this time or not at all; at most 7d") @Default("1d")
                    Duration lease,
            @Doc("file with the key that wraps data keys, made on first use, mode 600")
                    @Default("data/keys/master.key")
                    Path keyFile,
            @Doc("file, mode 600, with the passphrase that unlocks keyFile; empty: not locked")
                    @Default("")
                    Path keyPassphrase) {}

    /** The way to storage nodes; they listen on TCP and UDP at the same port number. */
    public record Net(
            @Doc("auto: TCP inside the datacenter, QUIC across; quic falls back to tcp")
                    @Default("auto")
                    Transport transport,
            @Doc("datacenter this process stands in; empty: the round trip decides") @Default("")
                    String datacenter,
            @Doc("UDP payload that the network's paths carry, in bytes")
                    @Default("1350")
                    @Range(min = 1200, max = 16_000)
                    int datagramBytes) {}

    /** PEM files of mutual TLS; `cyxcloud pki issue` makes them. */
    public record Tls(
            @Doc("this process's certificate") @Default("data/pki/process.crt") Path certificate,
            @Doc("its private key, PKCS#8, mode 600") @Default("data/pki/process.key") Path key,
            @Doc("certificate of the cluster's authority") @Default("data/pki/ca.crt")
                    Path authority) {}

    /** {@code /metrics}, {@code /healthz} and {@code /readyz}. */
    public record Metrics(
            @Doc("address they are told on") @Default("127.0.0.1") String host,
            @Doc(
                            "port; 0: 9600 for dev, 9601 placement, 9602 node, 9603 repair, 9604"
                                    + " gateway, 9605 console, 9606 projection, 9607 notifications,"
                                    + " 9608 relay, or a free one where that is taken")
                    @Default("0")
                    @Range(min = 0, max = 65_535)
                    int port,
            @Doc("file that tells Prometheus (file_sd_configs) the address; empty: none")
                    @Default("")
                    Path targetFile) {}

    /** A trace a request, through all processes, of a few requests. */
    public record Traces(
            @Doc("collector that takes OTLP over HTTP, http://HOST:4318/v1/traces; empty: none")
                    @Default("")
                    String endpoint,
            @Doc(
                            "of a million requests and repairs, so many have a trace; the gateway's and the"
                                    + " repair agent's setting counts")
                    @Default("1000")
                    @Range(min = 0, max = 1_000_000)
                    int perMillion) {}

    /** A cluster on one machine. */
    public record Dev(
            @Doc("folder of everything that is kept") @Default("data") Path dataDir,
            @Doc("port of the first node, the others follow; 0: free ones, chosen once")
                    @Default("7101")
                    @Range(min = 0, max = 65_000)
                    int nodePort,
            @Doc("bytes each node may store; 0: an equal share of the disk") @Default("0")
                    ByteSize nodeCapacity,
            @Doc(
                            "storage nodes, over its datacenters; only more once there is data."
                                    + " Fewer than 14 have no room for class STANDARD")
                    @Default("14")
                    @Range(min = 6, max = 200)
                    int nodes,
            @Doc("datacenters that the nodes stand in; fixed once there is data")
                    @Default("4")
                    @Range(min = 1, max = 6)
                    int datacenters,
            @Doc("brokers; fixed once there is a log") @Default("1") @Range(min = 1, max = 5)
                    int brokers,
            @Doc("placement instances; several have processes of their own")
                    @Default("1")
                    @Range(min = 1, max = 9)
                    int placements,
            @Doc("gateways; several have processes of their own")
                    @Default("1")
                    @Range(min = 1, max = 9)
                    int gateways,
            @Doc("whether there is a web console") @Default("true") boolean console,
            @Doc("whether the log is kept as tables of a PostgreSQL database, see projection")
                    @Default("false")
                    boolean projection,
            @Doc("each role in a process of its own") @Default("false") boolean processes,
            @Doc("further Java flags of its processes, comma-separated") @Default("")
                    List<String> javaFlags,
            @Doc("restart a child process that ends by itself") @Default("true") boolean restart) {}
}
