package io.cyxcloud.placement.projection;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.placement.projection.Positions.Position;
import io.cyxcloud.placement.projection.core.Sources;
import io.cyxcloud.placement.projection.core.Sources.Source;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * The lag of the projection on one topic.
 * @param behind the number of offsets not yet projected, including transaction markers
 */
public record Lag(Topic<?> topic, long behind) {
    private static final int QUESTION_MS_MAX = 5_000;

    /**
 * Compares the offsets stored in the database with the topics' end offsets. Works whether or not a projection is running.
 * @throws ProjectionException if the database query fails or no projection has ever run against the database
 * @throws LogUnavailableException if no broker responds within a few seconds
 */
    public static List<Lag> of(ProjectionConfig config, KafkaAccess kafka) {
        Map<TopicPartition, Position> positions;
        try (Connection database = Database.connect(config)) {
            positions = Positions.read(database);
        } catch (SQLException e) {
            throw new ProjectionException(config + ": " + e.getMessage(), e);
        }
        try (KafkaConsumer<byte[], byte[]> consumer = consumer(kafka)) {
            List<Lag> all = new ArrayList<>();
            for (Source<?> source : Sources.ALL) {
                List<TopicPartition> partitions =
                        consumer.partitionsFor(source.topic().name()).stream()
                                .map(p -> new TopicPartition(p.topic(), p.partition()))
                                .toList();
                long behind = 0;
                for (Map.Entry<TopicPartition, Long> end :
                        consumer.endOffsets(partitions).entrySet()) {
                    Position position = positions.get(end.getKey());
                    behind += end.getValue() - (position == null ? 0 : position.nextOffset());
                }
                all.add(new Lag(source.topic(), behind));
            }
            return all;
        } catch (KafkaException e) {
            throw new LogUnavailableException("no broker is responding: " + e.getMessage(), e);
        }
    }

    private static KafkaConsumer<byte[], byte[]> consumer(KafkaAccess kafka) {
        return kafka.reader(
                Map.of(
                        "default.api.timeout.ms",
                        QUESTION_MS_MAX,
                        "request.timeout.ms",
                        QUESTION_MS_MAX));
    }
}
