package io.cyxcloud.e2e.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.EventSerde;
import io.cyxcloud.events.codec.RandomRecords;
import io.cyxcloud.events.codec.SchemaBundle;
import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.object.ObjectCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;
import org.junit.jupiter.api.Test;

/** Compares the direct binary encoder and decoder with Apicurio's serdes. */
class AvroCodecTest {
    private static final int VALUES_PER_SCHEMA = 10;
    private static final List<String> SOURCES =
            List.of(
                    "events/src/main/java",
                    "placement-streams/client/src/main/java/io/cyxcloud/placement/api/query",
                    "placement-streams/client/src/main/java/io/cyxcloud/placement/api/row",
                    "placement-streams/server/src/main/java/io/cyxcloud/placement/row",
                    "repair-streams/src/main/java/io/cyxcloud/repair/row");

    @Test
    void everySchemaHasTheSameBytesAsInApicurioInBothDirections() throws Exception {
        long seed = Long.getLong("seed", System.nanoTime());
        System.out.println("AvroCodecTest seed: " + seed);
        RandomRecords any = new RandomRecords(new Random(seed));
        Set<String> schemas =
                SchemaBundle.events().schemas().stream()
                        .map(Schema::getName)
                        .collect(Collectors.toSet());
        List<Class<?>> types =
                records().stream().filter(type -> schemas.contains(type.getSimpleName())).toList();
        assertThat(types).map(Class::getSimpleName).containsAll(schemas);
        for (Class<?> type : types) {
            assertMatchesApicurio(type, any);
        }
    }

    private static <T> void assertMatchesApicurio(Class<T> type, RandomRecords any) {
        AvroCodec<T> codec = AvroCodec.forEvents(type);
        AvroCodec<T> reading = AvroCodec.forEvents(type); // decodes before it has mapped a class
        EventSerde<T> apicurio = new EventSerde<>(type);
        try (Serializer<T> serializer = apicurio.serializer();
                Deserializer<T> deserializer = apicurio.deserializer()) {
            for (int i = 0; i < VALUES_PER_SCHEMA; i++) {
                T value = type.cast(any.of(type));
                byte[] ours = codec.encode(value);
                byte[] theirs = serializer.serialize("t", value);
                assertThat(ours).as("%s", value).isEqualTo(theirs);
                assertThat(reading.decode(theirs)).isEqualTo(value);
                assertThat(deserializer.deserialize("t", ours)).isEqualTo(value);
            }
        }
    }

    /** Returns all record classes of the packages that have schemas. */
    private static List<Class<?>> records() throws Exception {
        List<Class<?>> records = new ArrayList<>();
        for (String sources : SOURCES) {
            try (Stream<Path> files = Files.walk(Path.of("../..", sources))) {
                for (Path file : files.toList()) {
                    String name =
                            file.toString().replaceFirst(".*/main/java/?", "").replace('/', '.');
                    if (name.endsWith(".java") && !name.endsWith("package-info.java")) {
                        Class<?> outer =
                                Class.forName(
                                        name.replaceFirst("\\.java$", ""),
                                        false,
                                        AvroCodec.class.getClassLoader());
                        Stream.of(outer.getNestMembers())
                                .filter(Class::isRecord)
                                .forEach(records::add);
                    }
                }
            }
        }
        records.sort(Comparator.comparing(Class::getName)); // so that a seed replays
        return records;
    }

    @Test
    void corruptBytesThrowOnlyUnreadableRecordException() {
        long seed = Long.getLong("seed", System.nanoTime());
        System.out.println("AvroCodecTest seed: " + seed);
        Random random = new Random(seed);
        RandomRecords any = new RandomRecords(random);
        AvroCodec<ObjectCommand> codec = AvroCodec.forEvents(ObjectCommand.class);
        List<byte[]> records =
                IntStream.range(0, 40)
                        .mapToObj(_ -> codec.encode((ObjectCommand) any.of(ObjectCommand.class)))
                        .toList();
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = records.get(i % records.size()).clone();
            byte[] truncated = Arrays.copyOf(bytes, 5 + random.nextInt(bytes.length - 5));
            assertThatThrownBy(() -> codec.decode(truncated))
                    .isInstanceOf(UnreadableRecordException.class);
            bytes[5 + random.nextInt(bytes.length - 5)] ^= (byte) (1 + random.nextInt(255));
            try {
                assertThat(codec.decode(bytes)).isNotNull();
            } catch (UnreadableRecordException e) {
                assertThat(e).hasMessageNotContaining("null");
            }
        }
    }
}
