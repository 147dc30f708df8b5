import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.codec.EventSerde;
import io.cyxcloud.events.value.DiskId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Example Kafka consumer that sums the bytes placed on each disk. It reads the available placement
 * events and exits. The next run resumes from the consumer group's committed offsets.
 *
 * <pre>
 * cyxcloud pki analyst example --format java > analyst.properties
 * java -cp 'infra/dist/target/dist/lib/*' infra/dist/deploy/analytics/Placements.java analyst.properties
 * </pre>
 */
class Placements {
    public static void main(String[] arguments) throws IOException {
        Properties settings = new Properties();
        try (var file = Files.newBufferedReader(Path.of(arguments[0]))) {
            settings.load(file); // brokers, credentials and consumer group
        }
        settings.put("auto.offset.reset", "earliest");
        settings.put("enable.auto.commit", false);
        Map<DiskId, Long> bytes = new TreeMap<>();
        try (var consumer =
                new KafkaConsumer<>(
                        settings,
                        new ByteArrayDeserializer(), // the stream's id
                        new EventSerde<>(PlacementEvent.class).deserializer())) {
            consumer.subscribe(List.of("cyx.placements"));
            do {
                ConsumerRecords<byte[], PlacementEvent> records =
                        consumer.poll(Duration.ofSeconds(10));
                records.forEach(record -> {
                    if (record.value() instanceof ChunkPlaced placed) {
                        placed.disks()
                                .forEach(disk ->
                                        bytes.merge(
                                                disk, (long) placed.shardSizeBytes(), Long::sum));
                    }
                });
                consumer.commitSync();
            } while (!isAtEnd(consumer));
        }
        bytes.forEach((disk, sum) -> System.out.println(disk + " " + sum));
    }

    /** A consumer has no partitions, and so no lag, while it is still joining its group. */
    private static boolean isAtEnd(KafkaConsumer<?, ?> consumer) {
        return consumer.groupMetadata().generationId() > 0
                && consumer.assignment().stream()
                        .allMatch(partition -> consumer.currentLag(partition).orElse(1) == 0);
    }
}
