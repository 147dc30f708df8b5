package io.cyxcloud.admin.minio;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.admin.AdminService;
import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.cluster.ClusterApi;
import io.cyxcloud.runtime.context.ProcessContext;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Gives a gateway the console of its process. The status comes from there, because a gateway's role
 * may not read its topics. Thread-safe.
 */
public final class LocalConsole implements AutoCloseable {
    private volatile @Nullable AdminCluster cluster;

    private LocalConsole() {}

    public static LocalConsole of(ProcessContext context) {
        return context.shared(LocalConsole.class, LocalConsole::new);
    }

    /** Offers the console's view of the cluster until {@link #close}. */
    public void publish(AdminCluster view) {
        cluster = view;
    }

    static JsonNode status(ProcessContext context, Caller caller)
            throws IOException, InterruptedException {
        AdminCluster view = of(context).cluster;
        if (view == null) {
            // With many roles, it may be about to start, and clients repeat a request after 503.
            throw new MinioException(
                    context.hasManyRoles() ? 503 : 501,
                    "NotImplemented",
                    "No console runs in this gateway's process. Use 'cyxcloud status'.");
        }
        return view.shared(AdminService.class, () -> AdminService.of(view))
                .call(caller, ClusterApi.STATUS, () -> new ClusterApi.StatusQuery(null));
    }

    @Override
    public void close() {
        cluster = null;
    }
}
