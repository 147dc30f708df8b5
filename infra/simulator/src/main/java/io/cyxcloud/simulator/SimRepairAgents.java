package io.cyxcloud.simulator;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.RepairEvent;
import io.cyxcloud.events.repair.RepairEvent.RepairCancelled;
import io.cyxcloud.events.repair.RepairEvent.RepairFailed;
import io.cyxcloud.events.repair.RepairEvent.ShardRelocated;
import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.placement.chunk.core.ChunkHealthEvaluator;
import io.cyxcloud.placement.chunk.core.UnavailableDisks;
import io.cyxcloud.simulator.HistoryDigest.Kind;
import io.cyxcloud.simulator.SimLog.Topic;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Simulates the repair agents. Each runs a few commands at a time: it checks that the repair is
 * still needed, performs it and writes the outcomes. A crashed agent's successor resumes at the
 * first unfinished command. Not thread-safe.
 */
final class SimRepairAgents {
    private static final int CONCURRENCY_MAX = 4;
    private static final long QUERY_MS = 10;

    /** The timeout of a push or a read. */
    private static final long TIMEOUT_MS = 10_000;

    /** The time that the consumer group takes to detect a crashed agent. */
    private static final long TAKEOVER_MS = 10_000;

    private static final class Job {
        final int chunk;
        final RepairScheduled command;
        boolean hasEnded;

        Job(int chunk, RepairScheduled command) {
            this.chunk = chunk;
            this.command = command;
        }
    }

    /** A member of the consumer group. It is replaced when it crashes. */
    private static final class Agent {
        final int number;
        final Deque<Job> queue = new ArrayDeque<>();

        /** The started jobs in order, from the first unfinished one. */
        final Deque<Job> taken = new ArrayDeque<>();

        int running;
        int generation;
        boolean isDead;

        Agent(int number) {
            this.number = number;
        }
    }

    private final SimContext world;
    private final SimShardEvents shardEvents;
    private final Supplier<Set<DiskId>> down;
    private final BiConsumer<Integer, RepairEvent> reader;
    private final List<Agent> agents = new ArrayList<>();

    /**
     * Creates idle agents.
     *
     * @param down the failed nodes, as the chunk partitions know them
     * @param reader receives each outcome with its chunk number
     */
    SimRepairAgents(
            SimContext world,
            SimShardEvents shardEvents,
            Supplier<Set<DiskId>> down,
            BiConsumer<Integer, RepairEvent> reader) {
        this.world = world;
        this.shardEvents = shardEvents;
        this.down = down;
        this.reader = reader;
        for (int i = 0; i < SimContext.PARTITIONS; i++) {
            agents.add(new Agent(i));
        }
    }

    boolean isIdle() {
        return agents.stream().allMatch(agent -> agent.taken.isEmpty() && agent.queue.isEmpty());
    }

    /** Delivers a command through the log. */
    void take(int chunk, RepairScheduled command) {
        int partition = SimContext.partition(chunk);
        Agent agent = agents.get(partition);
        world.log()
                .write(
                        Topic.COMMANDS,
                        partition,
                        () -> {
                            agent.queue.add(new Job(chunk, command));
                            poll(agent);
                        });
    }

    /** Crashes an agent. */
    void crash(int number) {
        Agent agent = agents.get(Math.floorMod(number, agents.size()));
        agent.generation++;
        while (!agent.taken.isEmpty()) {
            Job job = agent.taken.removeLast();
            agent.queue.addFirst(new Job(job.chunk, job.command));
        }
        agent.running = 0;
        agent.isDead = true; // Polling resumes when the successor takes over.
        int generation = agent.generation;
        world.eventQueue()
                .scheduleAt(
                        world.nowMs() + TAKEOVER_MS,
                        () -> {
                            if (agent.generation == generation) {
                                agent.isDead = false;
                                poll(agent);
                            }
                        });
    }

    private void poll(Agent agent) {
        while (!agent.isDead && agent.running < CONCURRENCY_MAX && !agent.queue.isEmpty()) {
            Job job = agent.queue.remove();
            agent.taken.add(job);
            agent.running++;
            checkStillNeeded(agent, job);
        }
    }

    private void checkStillNeeded(Agent agent, Job job) {
        later(
                agent,
                QUERY_MS,
                () -> {
                    RepairScheduled command = job.command;
                    Optional<ChunkLocation> location =
                            ChunkHealthEvaluator.locate(
                                    command.shard().chunk(),
                                    world.rows().chunk(job.chunk),
                                    UnavailableDisks.down(down.get()));
                    List<ShardTarget> requested = new ArrayList<>();
                    for (ShardTarget target : command.targets()) {
                        if (location.isPresent()
                                && world.rules().isWanted(location.get(), target)) {
                            world.checker().rebuilds(location.get(), target, down.get());
                            requested.add(target);
                        } else {
                            world.measurements().cancelledShards++;
                            write(agent, job, cancelled(command, target));
                        }
                    }
                    if (requested.isEmpty()) {
                        finish(agent, job);
                    } else {
                        read(agent, job, requested);
                    }
                });
    }

    /**
     * Reads the source shards. Targets that cannot be rebuilt from reachable nodes fail without
     * failing the others.
     */
    private void read(Agent agent, Job job, List<ShardTarget> requested) {
        int readable = world.disks().readable(job.chunk);
        List<ShardTarget> wanted =
                requested.stream()
                        .filter(target -> world.shape().code().canRebuild(readable, target.index()))
                        .toList();
        if (wanted.size() < requested.size()) {
            later(
                    agent,
                    TIMEOUT_MS,
                    () -> {
                        requested.stream()
                                .filter(target -> !wanted.contains(target))
                                .forEach(target -> fail(agent, job, target));
                        if (wanted.isEmpty()) {
                            finish(agent, job);
                        } else {
                            rebuild(agent, job, wanted);
                        }
                    });
        } else {
            rebuild(agent, job, wanted);
        }
    }

    private void rebuild(Agent agent, Job job, List<ShardTarget> requested) {
        int read =
                world.plan()
                        .storageClass()
                        .scheme()
                        .shardsRead(requested.stream().map(ShardTarget::index).toList());
        long bytes = (long) world.plan().shardSizeBytes() * (read + requested.size());
        world.measurements().readBytes += (long) world.plan().shardSizeBytes() * read;
        int slow =
                requested.stream().mapToInt(t -> world.node(t.disk()).slowFactor()).max().orElse(1);
        long tookMs = 5 + bytes * 1_000 / world.plan().repairBytesPerSecond() * slow;
        later(agent, tookMs, () -> push(agent, job, requested));
    }

    private void push(Agent agent, Job job, List<ShardTarget> requested) {
        boolean anyFailed = false;
        for (ShardTarget target : requested) {
            SimNode node = world.node(target.disk());
            if (node.isUp()) {
                store(agent, job, target, node);
            } else {
                anyFailed = true;
            }
        }
        if (!anyFailed) {
            finish(agent, job);
            return;
        }
        later(
                agent,
                TIMEOUT_MS,
                () -> {
                    requested.stream()
                            .filter(t ->
                                    !world.disks().has(job.chunk, t.index(), world.node(t.disk())))
                            .forEach(target -> fail(agent, job, target));
                    finish(agent, job);
                });
    }

    private void store(Agent agent, Job job, ShardTarget target, SimNode node) {
        if (!world.disks().has(job.chunk, target.index(), node)) {
            world.measurements().writtenBytes += world.plan().shardSizeBytes();
            world.measurements().rebuiltShards++;
            world.disks().store(job.chunk, target.index(), node);
            world.history().add(Kind.STORED, world.nowMs(), job.chunk, target.index(), node.number);
        }
        shardEvents.stored(job.chunk, target.index(), node);
        write(
                agent,
                job,
                new ShardRelocated(
                        new ShardId(job.command.shard().chunk(), target.index()),
                        target.disk(),
                        target.disk(),
                        world.nowMs()));
    }

    private void fail(Agent agent, Job job, ShardTarget target) {
        world.measurements().failedShards++;
        write(
                agent,
                job,
                new RepairFailed(
                        new ShardId(job.command.shard().chunk(), target.index()),
                        target.disk(),
                        job.command.attempt(),
                        "simulated",
                        world.nowMs()));
    }

    private RepairCancelled cancelled(RepairScheduled command, ShardTarget target) {
        return new RepairCancelled(
                new ShardId(command.shard().chunk(), target.index()),
                target.disk(),
                command.attempt(),
                "the shard is no longer missing",
                world.nowMs());
    }

    private void write(Agent agent, Job job, RepairEvent outcome) {
        world.log()
                .write(
                        Topic.OUTCOMES,
                        agent.number,
                        () -> {
                            world.history()
                                    .add(
                                            Kind.OUTCOME,
                                            world.nowMs(),
                                            job.chunk,
                                            outcome.shard().index(),
                                            job.command.attempt());
                            reader.accept(job.chunk, outcome);
                        });
    }

    private void finish(Agent agent, Job job) {
        job.hasEnded = true;
        agent.running--;
        while (!agent.taken.isEmpty() && agent.taken.peek().hasEnded) {
            agent.taken.remove();
        }
        poll(agent);
    }

    /** Schedules a step that is skipped if the agent crashes first. */
    private void later(Agent agent, long ms, SimEventQueue.Step step) {
        int generation = agent.generation;
        world.eventQueue()
                .scheduleAt(
                        world.nowMs() + ms,
                        () -> {
                            if (agent.generation == generation) {
                                step.run();
                            }
                        });
    }
}
