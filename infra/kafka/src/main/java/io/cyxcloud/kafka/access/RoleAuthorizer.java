package io.cyxcloud.kafka.access;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.apache.kafka.server.authorizer.AuthorizationResult.ALLOWED;
import static org.apache.kafka.server.authorizer.AuthorizationResult.DENIED;

import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.runtime.access.ClusterTls;
import io.cyxcloud.runtime.access.LogPermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces {@link LogPermissions} in our brokers and controllers. It stores no ACLs, so it applies
 * from the first request, and no client can change it. Thread-safe.
 */
public final class RoleAuthorizer implements Authorizer {
    private static final Logger LOG = LoggerFactory.getLogger(RoleAuthorizer.class);

    /** A hostile client must not be able to flood the broker's log with denials. */
    private static final long DENIAL_LOG_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final AtomicLong nextDenialLogNs = new AtomicLong(System.nanoTime());

    @Override
    public void configure(Map<String, ?> properties) {}

    @Override
    public Map<Endpoint, CompletableFuture<Void>> start(AuthorizerServerInfo server) {
        Map<Endpoint, CompletableFuture<Void>> ready = new HashMap<>();
        server.endpoints().forEach(endpoint -> ready.put(endpoint, completedFuture(null)));
        return ready;
    }

    @Override
    public List<AuthorizationResult> authorize(
            AuthorizableRequestContext request, List<Action> actions) {
        List<AuthorizationResult> results = new ArrayList<>(actions.size());
        for (Action action : actions) {
            ResourcePattern resource = action.resourcePattern();
            boolean allowed =
                    request.principal() instanceof PeerPrincipal peer
                            && LogPermissions.allows(
                                    peer.identity(),
                                    action.operation(),
                                    resource.resourceType(),
                                    resource.name());
            if (!allowed && action.logIfDenied()) {
                logDenial(request, action);
            }
            results.add(allowed ? ALLOWED : DENIED);
        }
        return results;
    }

    @Override
    public AuthorizationResult authorizeByResourceType(
            AuthorizableRequestContext request, AclOperation operation, ResourceType type) {
        boolean allowed =
                request.principal() instanceof PeerPrincipal peer
                        && LogPermissions.grants(peer.identity().role()).stream()
                                .anyMatch(one -> one.type() == type && one.includes(operation));
        return allowed ? ALLOWED : DENIED;
    }

    @Override
    public List<CompletableFuture<AclCreateResult>> createAcls(
            AuthorizableRequestContext request, List<AclBinding> acls) {
        return Collections.nCopies(acls.size(), completedFuture(new AclCreateResult(fixed())));
    }

    @Override
    public List<CompletableFuture<AclDeleteResult>> deleteAcls(
            AuthorizableRequestContext request, List<AclBindingFilter> filters) {
        return Collections.nCopies(filters.size(), completedFuture(new AclDeleteResult(fixed())));
    }

    @Override
    public Iterable<AclBinding> acls(AclBindingFilter filter) {
        return List.of();
    }

    @Override
    public void close() {}

    private static ApiException fixed() {
        return new InvalidRequestException(
                "this broker has no ACLs: permissions follow from the role in each certificate");
    }

    private void logDenial(AuthorizableRequestContext request, Action action) {
        long nowNs = System.nanoTime();
        long dueNs = nextDenialLogNs.get();
        if (nowNs - dueNs >= 0
                && nextDenialLogNs.compareAndSet(dueNs, nowNs + DENIAL_LOG_INTERVAL_NS)) {
            LOG.warn(
                    "denied {} on {} {} to {} at {}",
                    action.operation(),
                    action.resourcePattern().resourceType(),
                    // The client chooses the name, which may be long or span lines.
                    "%.249s".formatted(action.resourcePattern().name()).replaceAll("[^ -~]", "?"),
                    request.principal().getName(),
                    request.clientAddress().getHostAddress());
        }
    }

    /** Returns the broker properties that authenticate and authorize clients of TLS listeners. */
    public static Map<String, String> brokerProperties(TlsFiles files) {
        Map<String, String> all = new HashMap<>(ClusterTls.properties(files));
        all.put("ssl.client.auth", "required");
        all.put("principal.builder.class", PeerPrincipalBuilder.class.getName());
        all.put("authorizer.class.name", RoleAuthorizer.class.getName());
        return Map.copyOf(all);
    }
}
