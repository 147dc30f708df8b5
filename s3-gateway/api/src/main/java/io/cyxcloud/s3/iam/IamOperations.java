package io.cyxcloud.s3.iam;

import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** The registry of a service's actions, by name. Read-only after construction. */
final class IamOperations {
    /** Handles one action. */
    interface ActionHandler {
        /**
         * Executes the action and writes its result. Throws {@link IamException} if the request is
         * rejected.
         */
        void handle(IamCall call, XmlWriter result);
    }

    private record Operation(Set<String> parameters, ActionHandler handler) {}

    private final Map<String, Operation> operations = new HashMap<>();

    private final boolean allowedByDefault;

    private IamOperations(boolean allowedByDefault) {
        this.allowedByDefault = allowedByDefault;
    }

    /** Returns the IAM actions, which require an allowing policy. */
    static IamOperations ofIam() {
        IamOperations operations = new IamOperations(false);
        IamUsers.addTo(operations);
        IamGroups.addTo(operations);
        IamPolicies.addTo(operations);
        IamRoles.addTo(operations);
        IamAttachments.addTo(operations);
        IamLabels.addTo(operations);
        IamSignIn.addTo(operations);
        return operations;
    }

    /** Returns the STS actions, which any authenticated caller may attempt. */
    static IamOperations ofSts() {
        IamOperations operations = new IamOperations(true);
        StsSessions.addTo(operations);
        return operations;
    }

    /**
     * Registers an action.
     *
     * @param parameters the supported parameters; others are rejected
     */
    void add(String action, ActionHandler handler, String... parameters) {
        operations.put(action, new Operation(Set.of(parameters), handler));
    }

    /**
     * Executes the request's action.
     *
     * @throws IamException if the request is rejected; InvalidAction for an unknown action
     */
    void handle(IamCall call, XmlWriter result) {
        String action = call.form().required("Action");
        Operation operation = operations.get(action);
        if (operation == null) {
            throw IamError.INVALID_ACTION.failure(
                    "Could not find operation %s for this version.".formatted(action));
        }
        call.form().requireKnown(operation.parameters());
        if (!allowedByDefault) {
            call.requireAnyAllow();
        }
        operation.handler().handle(call, result);
    }

    Set<String> names() {
        return operations.keySet();
    }
}
