package io.cyxcloud.admin.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.ListedVersion;
import io.cyxcloud.placement.api.query.VersionPage;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.BucketState;
import io.cyxcloud.placement.api.row.ObjectRow;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests objects with more versions and parts than the console shows on one page. */
class ObjectLayoutsTest {
    private static final UUID ID = new UUID(1, 1);

    @Test
    void marksTruncatedVersionList() {
        assertThat(show(100, 1).get("versionsTruncated").asBoolean()).isFalse();
        JsonNode shown = show(101, 1);
        assertThat(shown.get("versions")).hasSize(100);
        assertThat(shown.get("versionsTruncated").asBoolean()).isTrue();
    }

    @Test
    void listsEveryPart() {
        assertThat(show(1, 10_000).get("body").get("streams").size()).isEqualTo(10_000);
    }

    private static JsonNode show(int versionCount, int partCount) {
        CommandId command = new CommandId(ID);
        BucketRow bucket =
                new BucketRow(
                        "b", new BucketId(ID), "", "", 0, new BucketState.BucketActive(), command);
        StreamManifest part =
                StreamManifest.uniform(
                        new StreamId(ID),
                        1 << 20,
                        1,
                        1,
                        new WrappedKey(
                                "key", Bytes.copyOf(new byte[60]), Bytes.copyOf(new byte[8])));
        ObjectVersion version =
                new ObjectVersion(
                        new ObjectIdentity(new VersionId(ID), 0),
                        ObjectContent.withoutParts(
                                "e",
                                Map.of(),
                                new ObjectBody.Streamed(Collections.nCopies(partCount, part))),
                        ObjectAttributes.DEFAULT);
        ListedVersion listed =
                new ListedVersion(
                        "k",
                        new VersionId(ID),
                        1,
                        false,
                        false,
                        false,
                        1,
                        "e",
                        0,
                        "STANDARD",
                        null,
                        null,
                        false,
                        null);
        InvocationHandler fake =
                (_, method, arguments) ->
                        switch (method.getName()) {
                            case "bucket" -> Optional.of(bucket);
                            case "find" ->
                                    new FoundVersion(
                                            new ObjectRow(
                                                    version, command, null, 0, true, 0, null, null),
                                            null,
                                            true,
                                            null,
                                            0,
                                            List.of(),
                                            null);
                            case "versions" -> {
                                int count =
                                        Math.min(
                                                versionCount,
                                                ((VersionsQuery) arguments[0]).entriesMax());
                                yield new VersionPage(
                                        Collections.nCopies(count, listed),
                                        List.of(),
                                        false,
                                        "",
                                        null);
                            }
                            case "chunks" -> List.of();
                            default -> throw new UnsupportedOperationException(method.getName());
                        };
        Metadata metadata =
                (Metadata)
                        Proxy.newProxyInstance(
                                Metadata.class.getClassLoader(),
                                new Class<?>[] {Metadata.class},
                                fake);
        return new ObjectLayouts(metadata).object("b", "k", null, 0, 0).orElseThrow();
    }
}
