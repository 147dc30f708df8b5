package io.cyxcloud.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Endpoint;
import java.io.IOException;

/** Records who changed what through the admin API. Blocking and thread-safe. */
public interface AuditTrail {
    /** Records how a change ended. */
    interface Pending {
        /** Takes the HTTP status, and the reason for a failure or an empty string. Never throws. */
        void end(int status, String error);
    }

    /**
     * Records a change before it is made.
     *
     * @param request the request without its secrets
     * @throws AdminException if the change cannot be recorded, and so must not be made
     */
    Pending begin(Caller caller, Endpoint<?, ?> endpoint, JsonNode request)
            throws IOException, InterruptedException;

    /** Records that a caller was denied a change. Never throws. */
    void denied(Caller caller, Endpoint<?, ?> endpoint);
}
