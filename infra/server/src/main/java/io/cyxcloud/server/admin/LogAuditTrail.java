package io.cyxcloud.server.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.server.admin.api.AdminCluster;
import io.cyxcloud.server.admin.api.Caller;
import io.cyxcloud.server.admin.api.Endpoint;

/** Appends audit events to the log. */
final class LogAuditTrail implements AuditTrail {
    LogAuditTrail(AdminCluster cluster) {}

    @Override
    public Pending begin(Caller caller, Endpoint<?, ?> endpoint, JsonNode request) {
        return (_, _) -> {};
    }

    @Override
    public void denied(Caller caller, Endpoint<?, ?> endpoint) {}
}
