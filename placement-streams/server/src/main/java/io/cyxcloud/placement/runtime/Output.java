package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.topic.Topic;
import org.apache.kafka.streams.processor.api.Record;

/** An encoded record for one of an aggregate's output topics. Created by {@link OutputTopic}. */
public record Output(Topic<?> topic, Record<SinkKey, byte[]> record) {}
