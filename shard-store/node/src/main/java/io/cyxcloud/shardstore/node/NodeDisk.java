package io.cyxcloud.shardstore.node;

import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.kafka.ShardPublisher;
import java.nio.file.Path;

/** One disk of a node: its directory, its engine and the publisher of its shard events. */
record NodeDisk(Path directory, ShardEngine engine, ShardPublisher publisher) {}
