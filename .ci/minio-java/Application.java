import com.fasterxml.jackson.databind.ObjectMapper;
import io.minio.*;
import io.minio.credentials.AssumeRoleProvider;
import io.minio.errors.ErrorResponseException;
import io.minio.messages.Retention;
import io.minio.messages.RetentionMode;

// Uses minio-java on the endpoint in the argument. Prints a name and a JSON result on each line.

static final String FILES = "app-files";
static final String LOCKED = "app-locked";
static final String KEY = "java/a \u00fc+%";
MinioClient s3;

void main(String[] arguments) throws Exception {
    try (var user = MinioClient.builder().endpoint(arguments[0]).credentials("app", "app-secret").build()) {
        s3 = user;
        objects();
        versionsAndLocks();
        snowball();
        listen();
    }
    var keys = new AssumeRoleProvider(arguments[0], "app", "app-secret", null, null, null, null, null, null, null);
    try (var session = MinioClient.builder().endpoint(arguments[0]).credentialsProvider(keys).build()) {
        s3 = session;
        report("session", digest(KEY));
        report("denied", outcome(() -> s3.putObject(upload("denied/java", 1).build())));
    }
}

void objects() throws Exception {
    var small = upload(KEY, 7).contentType("text/plain").userMetadata(Map.of("color", "red"));
    report("put", s3.putObject(small.tags(Map.of("team", "a b")).build()).etag());
    var found = s3.statObject(StatObjectArgs.builder().bucket(FILES).object(KEY).build());
    report("stat", List.of(found.size(), found.contentType(), found.userMetadata().get("color")));
    report("tags", s3.getObjectTags(GetObjectTagsArgs.builder().bucket(FILES).object(KEY).build()).get());
    report("multipart", List.of(s3.putObject(upload("java/parts", 6 << 20).build()).etag(), digest("java/parts")));
    var query = ListObjectsArgs.builder().bucket(FILES).prefix("java/").includeUserMetadata(true);
    var listed = s3.listObjects(query.build()).iterator().next().get();
    report("listed", Map.of("key", listed.objectName(), "metadata", listed.userMetadata(), "tags", listed.userTags()));
    var link = GetPresignedObjectUrlArgs.builder().method(Http.Method.GET).bucket(FILES).object(KEY);
    try (var body = URI.create(s3.getPresignedObjectUrl(link.build())).toURL().openStream()) {
        report("presigned-get", body.readAllBytes());
    }
    report("missing", outcome(() -> digest("java/missing")));
}

void versionsAndLocks() throws Exception {
    var lock = new Retention(RetentionMode.GOVERNANCE, ZonedDateTime.parse("2099-01-01T00:00:00Z"));
    String version = s3.putObject(upload("java", 1).bucket(LOCKED).retention(lock).build()).versionId();
    var stored = s3.getObjectRetention(GetObjectRetentionArgs.builder().bucket(LOCKED).object("java").build());
    report("retention", stored.mode() + " " + stored.retainUntilDate());
    var removal = RemoveObjectArgs.builder().bucket(LOCKED).object("java");
    s3.removeObject(removal.build());
    report("locked", outcome(() -> s3.removeObject(removal.versionId(version).build())));
    var versions = new ArrayList<List<Boolean>>();
    var query = ListObjectsArgs.builder().bucket(LOCKED).prefix("java").includeVersions(true);
    for (var one : s3.listObjects(query.build())) {
        versions.add(List.of(one.get().isDeleteMarker(), one.get().isLatest()));
    }
    report("versions", versions);
}

void snowball() throws Exception {
    for (String kind : List.of("plain", "snappy")) {
        var entry = new SnowballObject("java/" + kind, new ByteArrayInputStream(new byte[100_000]), 100_000, null);
        var archive = UploadSnowballObjectsArgs.builder().bucket(FILES).objects(List.of(entry));
        s3.uploadSnowballObjects(archive.compression(kind.equals("snappy")).build());
        report("snowball-" + kind, digest(entry.name()));
    }
}

void listen() throws Exception {
    var query = ListenBucketNotificationArgs.builder().bucket(FILES).prefix("java/heard").suffix("");
    String[] kinds = {"s3:ObjectRemoved:*", "s3:ObjectCreated:*"};
    try (var messages = s3.listenBucketNotification(query.events(kinds).build())) {
        s3.putObject(upload("java/heard", 7).build());
        while (messages.hasNext()) {
            for (var event : messages.next().get().events()) {
                report("listen", List.of(event.eventName(), event.object().key(), event.object().size()));
                return;
            }
        }
    }
}

PutObjectArgs.Builder upload(String key, int sizeBytes) {
    byte[] data = new byte[sizeBytes];
    new Random(1).nextBytes(data);
    var body = new ByteArrayInputStream(data);
    return PutObjectArgs.builder().bucket(FILES).object(key).stream(body, (long) sizeBytes, 5L << 20);
}

byte[] digest(String key) throws Exception {
    try (var body = s3.getObject(GetObjectArgs.builder().bucket(FILES).object(key).build())) {
        return MessageDigest.getInstance("SHA-256").digest(body.readAllBytes());
    }
}

interface Call {
    void run() throws Exception;
}

String outcome(Call call) throws Exception {
    try {
        call.run();
        return "accepted";
    } catch (ErrorResponseException e) {
        return e.errorResponse().code();
    }
}

void report(String name, Object value) throws IOException {
    IO.println(name + " " + new ObjectMapper().writeValueAsString(value));
}
