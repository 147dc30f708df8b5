package io.cyxcloud.placement.client;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.api.query.MetadataQuery.FindEntities;
import io.cyxcloud.placement.api.query.MetadataQuery.FindUsers;
import io.cyxcloud.placement.api.query.MetadataResponse.EntitiesResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UsersResponse;
import io.cyxcloud.placement.client.routing.CommandExecutor;
import io.cyxcloud.placement.client.routing.Deadline;
import io.cyxcloud.placement.client.routing.HttpRoute;
import io.cyxcloud.placement.client.routing.Partitions;
import io.cyxcloud.placement.client.routing.RetryingQueryClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A client for S3 users and their access keys, groups, roles and policies. Calls block, are
 * linearizable, and throw {@link io.cyxcloud.placement.api.MetadataUnavailableException} if the
 * deadline expires. Thread-safe.
 */
public final class IdentityClient implements AutoCloseable {
    private final RetryingQueryClient client;
    private final CommandExecutor commands;
    private final Duration deadline;

    /**
     * Creates a client.
     *
     * @param route closed with the client, unlike the log
     * @param deadline the timeout of each call
     */
    public IdentityClient(MetadataRoute route, CommandLog log, Duration deadline) {
        this.client = new RetryingQueryClient(route);
        this.commands = new CommandExecutor(log, client, new Partitions(log, client, null));
        this.deadline = deadline;
    }

    /**
     * Creates a client that connects on demand.
     *
     * @param instances addresses of placement instances; one reachable instance is enough
     * @param tls a certificate with a role that may query metadata, such as operator
     * @param log used for commands; it is not closed with the client
     * @param deadline the timeout of each call
     */
    public static IdentityClient connect(
            List<QueryEndpoint> instances, TlsFiles tls, EventLog log, Duration deadline) {
        return new IdentityClient(new HttpRoute(instances, tls), CommandLog.of(log), deadline);
    }

    /** Appends the command and waits for its outcome. Gateways apply the change afterwards. */
    public IdentityReply execute(IdentityCommand command) {
        return commands.execute(command, Deadline.in(deadline));
    }

    /** Returns all users, sorted by name. */
    public List<UserRow> users() {
        return client.query(new FindUsers(), UsersResponse.class, Deadline.in(deadline)).users();
    }

    /** Returns the stored entities of one kind, sorted by name. Access keys are not included. */
    public List<EntityRow> entities(EntityKind kind) {
        Deadline end = Deadline.in(deadline);
        List<EntityRow> rows = new ArrayList<>();
        String from = "";
        while (true) {
            List<EntityRow> page = entities(kind, from, FindEntities.COUNT_MAX, end);
            rows.addAll(page);
            if (page.size() < FindEntities.COUNT_MAX) {
                return rows;
            }
            from = page.getLast().entity().name() + '\0';
        }
    }

    /** Returns one entity, or empty if nothing is stored for it, as for a user without policies. */
    public Optional<EntityRow> entity(Entity entity) {
        return entities(entity.kind(), entity.name(), 1, Deadline.in(deadline)).stream()
                .filter(row -> row.entity().equals(entity))
                .findFirst();
    }

    private List<EntityRow> entities(EntityKind kind, String from, int countMax, Deadline end) {
        return client.query(new FindEntities(kind, from, countMax), EntitiesResponse.class, end)
                .rows();
    }

    @Override
    public void close() {
        client.close();
    }
}
