package io.cyxcloud.admin.setup;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A validated setup file, with its secrets resolved. Applying it compares it with the cluster and
 * makes the missing changes through the admin and S3 APIs, so the caller's policies bind it.
 * Immutable. Several processes may apply the same setup at once.
 */
public final class Setup {
    public static final Setup EMPTY =
            new Setup(DeclaredIdentities.NONE, List.of(), DeclaredResources.NONE);

    /** Failed rounds after which the plan was no shorter than before. */
    private static final int STALLS_MAX = 4;

    private static final Duration STALL_PAUSE = Duration.ofMillis(300);

    /**
     * The clients of one caller.
     *
     * @param accessKey the key with which they sign
     */
    public record Clients(AdminClient admin, RawS3Client s3, String accessKey) {}

    private final DeclaredIdentities identities;
    private final List<DeclaredBucket> buckets;
    private final DeclaredResources resources;

    private Setup(
            DeclaredIdentities identities,
            List<DeclaredBucket> buckets,
            DeclaredResources resources) {
        this.identities = identities;
        this.buckets = buckets;
        this.resources = resources;
    }

    /**
     * Reads a file and its secrets, without a cluster.
     *
     * @throws OperatorException with the location of each problem
     */
    public static Setup read(Path file, Map<String, String> environment) {
        SetupNode root = SetupNode.read(file, environment);
        root.require(
                root.value().isObject(),
                "expected buckets, users, groups, policies, targets or encryptionKeys");
        root.allow("buckets users groups policies targets encryptionKeys");
        Setup setup =
                new Setup(
                        DeclaredIdentities.read(root),
                        root.at("buckets").entries().stream().map(DeclaredBucket::read).toList(),
                        DeclaredResources.read(root));
        root.requireNoProblems();
        return setup;
    }

    /** Adds the buckets of {@code --bucket}. Throws {@link OperatorException} for a bad name. */
    public Setup withBuckets(List<String> names) {
        List<DeclaredBucket> all = new ArrayList<>(buckets);
        for (String name : names) {
            if (!ObjectNames.isBucketName(name)) {
                throw new OperatorException("--bucket " + name + ": " + DeclaredBucket.NAME_RULE);
            }
            if (all.stream().noneMatch(bucket -> bucket.name().equals(name))) {
                all.add(new DeclaredBucket(name, "--bucket " + name, null, null, Map.of()));
            }
        }
        return new Setup(identities, all, resources);
    }

    /** Returns the changes that {@link #apply} would make, and makes none. Blocking. */
    public List<String> preview(Clients clients, boolean acceptsLoss)
            throws IOException, InterruptedException {
        return plan(clients, acceptsLoss).stream().map(Plan.Step::text).toList();
    }

    /**
     * Makes the changes and returns their number. Blocking. After a failed change it plans again,
     * because another process may have made that change.
     *
     * @param acceptsLoss whether to add expirations to, or suspend the versioning of, a bucket that
     *     has objects
     * @param report receives each completed change
     * @throws OperatorException if the setup conflicts with the cluster, or a change keeps failing
     */
    public int apply(Clients clients, boolean acceptsLoss, Consumer<String> report)
            throws IOException, InterruptedException {
        int changeCount = 0;
        int stallCount = 0;
        int remainingMin = Integer.MAX_VALUE;
        Deque<Plan.Step> steps = new ArrayDeque<>(plan(clients, acceptsLoss));
        while (!steps.isEmpty()) {
            Plan.Step step = steps.removeFirst();
            try {
                step.action().run();
                report.accept(step.text());
                changeCount++;
            } catch (AdminException | RejectedRequestException e) {
                stallCount = steps.size() < remainingMin ? 0 : stallCount + 1;
                remainingMin = Math.min(remainingMin, steps.size());
                int status =
                        e instanceof AdminException admin
                                ? admin.status()
                                : RejectedRequestException.statusOf(e);
                if (status == 403 || stallCount == STALLS_MAX) {
                    throw new AdminException(
                            status,
                            "cannot %s: %s. Earlier changes stay; apply the file again to continue"
                                    .formatted(step.text(), e.getMessage()));
                }
                Thread.sleep(STALL_PAUSE.multipliedBy(stallCount + 1));
                steps = new ArrayDeque<>(plan(clients, acceptsLoss));
            }
        }
        return changeCount;
    }

    /** Bucket policies may name users. Keys are last, so that none works without its limits. */
    private List<Plan.Step> plan(Clients clients, boolean acceptsLoss)
            throws IOException, InterruptedException {
        Plan plan = new Plan(clients.admin());
        Plan removals = new Plan(clients.admin());
        resources.plan(plan);
        identities.plan(plan, removals);
        if (!buckets.isEmpty()) {
            RemoteBucket.current(clients.s3(), "").confineToRootsAccount();
        }
        for (DeclaredBucket bucket : buckets) {
            try {
                bucket.plan(plan, clients.s3(), acceptsLoss);
            } catch (RejectedRequestException e) {
                throw new AdminException(
                        e.status(),
                        "%s: cannot read the bucket: %s%s"
                                .formatted(
                                        bucket.location(),
                                        e.getMessage(),
                                        e.status() == 403
                                                ? ". Check your policies, and that no other account owns it"
                                                : ""));
            }
        }
        plan.steps.addAll(removals.steps);
        identities.planKeys(plan, clients.accessKey());
        if (!plan.problems.isEmpty()) {
            throw AdminException.conflict(
                    "the setup file is not applied:\n" + String.join("\n", plan.problems));
        }
        return plan.steps;
    }
}
