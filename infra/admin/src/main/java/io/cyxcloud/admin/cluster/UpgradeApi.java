package io.cyxcloud.admin.cluster;

import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.events.codec.Announcement;
import io.cyxcloud.events.value.RulesRange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The endpoints for upgrades. */
public final class UpgradeApi {
    /** A machine, process or disk. Its software is null if it does not respond. */
    public record MemberVersion(String name, @Nullable Announcement software) {}

    /** The log needs more than one rules version while a finalization is unfinished. */
    public record ClusterVersions(RulesRange rules, List<MemberVersion> members) {
        /** Returns the newest rules version that any member supports. */
        public int target() {
            return members.stream()
                    .flatMap(member -> Stream.ofNullable(member.software()))
                    .mapToInt(software -> software.supported().newest())
                    .reduce(rules.newest(), Math::max);
        }

        /** Says which members prevent a finalization. */
        public List<String> obstacles() {
            int target = target();
            List<String> obstacles = new ArrayList<>();
            for (MemberVersion member : members) {
                if (member.software() == null) {
                    obstacles.add(member.name() + " does not respond: start it, or remove it");
                } else if (member.software().supported().newest() < target) {
                    obstacles.add(
                            "%s lacks rules version %d: upgrade it"
                                    .formatted(member.name(), target));
                }
            }
            return obstacles;
        }
    }

    /** The job waits for an hour by default. */
    public record Finalization(@Nullable Integer timeoutSeconds) {}

    public static final Endpoint<None, ClusterVersions> VERSIONS =
            Endpoint.get(
                    "getVersions",
                    "/upgrade",
                    "admin:GetStatus",
                    None.class,
                    ClusterVersions.class,
                    "Return the rules version in effect, and what each member supports.");

    public static final Endpoint<Finalization, JobApi.Job> FINALIZE =
            Endpoint.post(
                    "finalizeUpgrade",
                    "/upgrade/finalize",
                    "admin:FinalizeUpgrade",
                    Finalization.class,
                    JobApi.Job.class,
                    "Start the newest rules version, after which no rollback is possible. Repeat it if the job fails.");

    private UpgradeApi() {}
}
