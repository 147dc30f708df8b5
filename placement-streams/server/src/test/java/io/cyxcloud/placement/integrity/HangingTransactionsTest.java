package io.cyxcloud.placement.integrity;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeProducersResult;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.junit.jupiter.api.Test;

class HangingTransactionsTest {
    @Test
    void abortsNothingWhileTheClientDoesNotKnowANewBroker() throws Exception {
        var partition = new TopicPartition("events", 0);
        var open = new ProducerState(1, 0, 0, 0, OptionalInt.empty(), OptionalLong.of(7));
        var producers =
                KafkaFuture.completedFuture(
                        new DescribeProducersResult.PartitionProducerState(List.of(open)));
        var listing = new KafkaFutureImpl<>();
        listing.completeExceptionally(new IllegalArgumentException("Unexpected key set"));
        InvocationHandler brokers =
                (_, method, _) -> {
                    var result = method.getReturnType().getDeclaredConstructors()[0];
                    result.setAccessible(true);
                    return switch (method.getName()) {
                        case "describeProducers" ->
                                result.newInstance(Map.of(partition, producers));
                        case "listTransactions" -> result.newInstance(listing);
                        default -> throw new AssertionError(method);
                    };
                };
        var hanging =
                new HangingTransactions(
                        (Admin)
                                Proxy.newProxyInstance(
                                        Admin.class.getClassLoader(),
                                        new Class<?>[] {Admin.class},
                                        brokers));

        assertThat(hanging.abort(partition)).isEmpty();
        assertThat(hanging.abort(partition)).isEmpty();
    }
}
