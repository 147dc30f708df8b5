package io.cyxcloud.backup.growth;

import io.cyxcloud.backup.growth.core.GrowthPlan;
import io.cyxcloud.backup.growth.core.GrowthPlan.Action;
import io.cyxcloud.backup.growth.core.GrowthPlan.Advance;
import io.cyxcloud.backup.growth.core.GrowthPlan.Copy;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.object.GrowthStep;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.AdoptRows;
import io.cyxcloud.events.object.ObjectCommand.AdvanceGrowth;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.api.query.ChildRows;
import io.cyxcloud.placement.api.query.MetadataQuery.FindLayout;
import io.cyxcloud.placement.api.query.MetadataQuery.FindMovingRows;
import io.cyxcloud.placement.api.query.MetadataResponse.LayoutResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.MovingRowsResponse;
import io.cyxcloud.placement.api.row.GrowthPhase;
import io.cyxcloud.placement.api.row.LayoutRow;
import io.cyxcloud.placement.client.routing.Deadline;
import io.cyxcloud.placement.client.routing.RetryingQueryClient;
import io.cyxcloud.runtime.error.OperatorException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out a {@link GrowthPlan}. It may stop anywhere, and several may run at once, because a
 * partition ignores a step that is out of turn. After a failure, create another. Blocking and not
 * thread-safe.
 */
final class GrowthDriver {
    /** What a growth needs besides the object partitions. A method throws if it cannot proceed. */
    interface Cluster {
        /** Returns the current generation of an intact log. */
        long generation() throws InterruptedException;

        /** Keeps every backup from including a later append without all earlier ones. */
        void appendBarrier();

        void awaitChunkPartitions(int count);

        /** Waits until the events of all earlier object commands are committed. */
        void awaitEvents() throws InterruptedException;

        void requireLogSpace() throws InterruptedException;

        void reportLoss(long generation, String finding);
    }

    /** Long enough for a failover. */
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The pages of one parent that its children have yet to apply. */
    private static final int PAGES_IN_FLIGHT_MAX = 4;

    private static final Logger LOG = LoggerFactory.getLogger(GrowthDriver.class);
    private static final byte[] KEY = RecordKeys.ofText("growth");

    private final RetryingQueryClient queries;
    private final CommandLog log;
    private final Cluster cluster;
    private final int targetCount;
    private final long generation;
    private @Nullable Action lastAction;
    private @Nullable GrowthPlan lastPlan;
    private boolean isCaughtUp;

    GrowthDriver(RetryingQueryClient queries, CommandLog log, Cluster cluster, int targetCount)
            throws InterruptedException {
        this.queries = queries;
        this.log = log;
        this.cluster = cluster;
        this.targetCount = targetCount;
        this.generation = cluster.generation();
    }

    /** Takes the next step. Returns false if the growth is complete. */
    boolean step() throws InterruptedException {
        GrowthPlan plan = read();
        boolean isUnchanged = plan.equals(lastPlan);
        isCaughtUp &= lastPlan != null && lastPlan.generation() == plan.generation();
        lastPlan = plan;
        if (plan.isBroken()) {
            // One reading may span the steps of another driver.
            if (isUnchanged) {
                String finding =
                        "steps of a growth of the partition count are missing, so the log must be restored from its backup";
                cluster.reportLoss(generation, finding);
                throw new OperatorException(finding);
            }
            return true;
        }
        Action action = plan.next(isCaughtUp).orElse(null);
        if (action == null) {
            return false;
        }
        if (!action.equals(lastAction)) {
            begin(action, plan);
        } else if (isUnchanged) {
            requireSameGeneration();
        }
        lastAction = action;
        isCaughtUp = false;
        switch (action) {
            case Advance advance -> advance(advance, plan);
            case Copy copy -> copy(copy, plan);
        }
        return true;
    }

    /**
     * Reads are linearizable, so this also waits until the partitions have applied the last step.
     */
    private GrowthPlan read() {
        Deadline deadline = Deadline.in(TIMEOUT);
        LayoutRow first = layout(0, deadline);
        int count = first.phase() == GrowthPhase.STABLE ? targetCount : first.targetCount();
        if (count != first.count() && !GrowthPlan.targets(first.count()).contains(count)) {
            throw new OperatorException(
                    "%d partitions cannot become %d; run 'cyxcloud topics grow' with one of %s"
                            .formatted(first.count(), count, GrowthPlan.targets(first.count())));
        }
        List<Supplier<LayoutRow>> calls = new ArrayList<>();
        calls.add(() -> first);
        IntStream.range(1, count).forEach(p -> calls.add(() -> layout(p, deadline)));
        return new GrowthPlan(queries.inParallel(calls, deadline), generation);
    }

    private LayoutRow layout(int partition, Deadline deadline) {
        return queries.query(new FindLayout(partition), LayoutResponse.class, deadline).layout();
    }

    private void begin(Action action, GrowthPlan plan) throws InterruptedException {
        if (action instanceof Advance advance && advance.partitions().contains(0)) {
            if (advance.step() == GrowthStep.BEGIN) {
                cluster.awaitChunkPartitions(advance.targetCount());
            } else if (advance.step() == GrowthStep.SWITCH) {
                // A key's events and references from its parent must precede those from its child.
                cluster.awaitEvents();
            }
        }
        cluster.appendBarrier();
        LOG.info(
                "Growing to {} partitions: {}",
                plan.layouts().size(),
                switch (action) {
                    case Advance advance -> advance.step() + " " + advance.partitions();
                    case Copy copy ->
                            (copy.isSealed() ? "last changes to " : "rows to ") + copy.children();
                });
    }

    private void advance(Advance advance, GrowthPlan plan) {
        List<CompletableFuture<?>> appends = new ArrayList<>();
        long copy = plan.generationOf(advance);
        for (int p : advance.partitions()) {
            var command = new AdvanceGrowth(newId(), advance.targetCount(), copy, advance.step());
            appends.add(append(p, command));
        }
        await(appends);
    }

    private void copy(Copy copy, GrowthPlan plan) throws InterruptedException {
        if (!copy.isSealed()) {
            cluster.requireLogSpace();
        }
        Deadline deadline = Deadline.in(TIMEOUT);
        List<Supplier<MovingRowsResponse>> calls = new ArrayList<>();
        copy.children().stream()
                .collect(Collectors.groupingBy(child -> child % plan.count()))
                .forEach((parent, children) ->
                        calls.add(() -> copyPages(parent, children, plan, deadline)));
        List<MovingRowsResponse> lastPages = queries.inParallel(calls, deadline);
        isCaughtUp = lastPages.stream().allMatch(MovingRowsResponse::isLast);
        if (!isCaughtUp && !copy.isSealed()) {
            List<Integer> parents = IntStream.range(0, plan.count()).boxed().toList();
            advance(new Advance(GrowthStep.RENEW, plan.layouts().size(), parents), plan);
        }
        if (isCaughtUp && copy.isSealed()) {
            requireSameGeneration(); // Otherwise the children may have rows of two histories.
            List<CompletableFuture<?>> appends = new ArrayList<>();
            for (MovingRowsResponse page : lastPages) {
                for (ChildRows child : page.children()) {
                    if (copy.children().contains(child.partition())) {
                        var end =
                                new AdoptRows(
                                        newId(),
                                        plan.layouts().size(),
                                        plan.generation(),
                                        page.upTo(),
                                        page.upTo(),
                                        List.of(),
                                        page.layout().offsetBase());
                        appends.add(append(child.partition(), end));
                    }
                }
            }
            await(appends);
        }
    }

    /** Continues where the slowest child stands, and returns the last page that it has copied. */
    private MovingRowsResponse copyPages(
            int parent, List<Integer> children, GrowthPlan plan, Deadline deadline) {
        Bytes after =
                children.stream()
                        .map(child -> plan.layouts().get(child).cursor())
                        .min(Comparator.comparing(Bytes::toArray, Arrays::compareUnsigned))
                        .orElseThrow();
        List<CompletableFuture<?>> appends = new ArrayList<>();
        for (int count = 1; ; count++) {
            MovingRowsResponse page =
                    queries.query(
                            new FindMovingRows(parent, after), MovingRowsResponse.class, deadline);
            for (ChildRows child : page.children()) {
                if (children.contains(child.partition())) {
                    var rows =
                            new AdoptRows(
                                    newId(),
                                    plan.layouts().size(),
                                    plan.generation(),
                                    after,
                                    page.upTo(),
                                    child.rows(),
                                    0);
                    appends.add(append(child.partition(), rows));
                }
            }
            if (page.isLast() || count == PAGES_IN_FLIGHT_MAX) {
                await(appends);
                return page;
            }
            after = page.upTo();
        }
    }

    private void requireSameGeneration() throws InterruptedException {
        if (cluster.generation() != generation) {
            throw new OperatorException("the log has started a new generation");
        }
    }

    private CompletableFuture<LogPosition> append(int partition, ObjectCommand command) {
        return log.append(Topics.OBJECT_COMMANDS, partition, KEY, command);
    }

    private static void await(List<? extends CompletableFuture<?>> appends) {
        appends.forEach(Deadline.in(TIMEOUT)::await);
    }

    private static CommandId newId() {
        return new CommandId(UUID.randomUUID());
    }
}
