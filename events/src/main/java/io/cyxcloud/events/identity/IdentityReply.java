package io.cyxcloud.events.identity;

/** The decider's reply to an identity command. */
public sealed interface IdentityReply {
    /**
     * A command about a user or its access keys succeeded.
     *
     * @param user the user after the command; for a deletion, its last state
     */
    record IdentityDone(UserRow user) implements IdentityReply {}

    record IdentityRejected(IdentityRejection reason, String detail) implements IdentityReply {}

    /** A command about policies, groups or roles succeeded. */
    record EntityDone(Entity entity) implements IdentityReply {}
}
