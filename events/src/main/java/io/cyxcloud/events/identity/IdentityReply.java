package io.cyxcloud.events.identity;

/** The decider's reply to an identity command. */
public sealed interface IdentityReply {
    /**
     * The replies in the unions of the original schemas. Older software could not read those unions
     * if they gained a branch.
     */
    sealed interface LegacyReply extends IdentityReply {}

    /**
     * A command about a user or its access keys succeeded.
     *
     * @param user the user after the command; for a deletion, its last state
     */
    record IdentityDone(UserRow user) implements LegacyReply {}

    record IdentityRejected(IdentityRejection reason, String detail) implements LegacyReply {}

    /** A command about policies, groups or roles succeeded. */
    record EntityDone(Entity entity) implements IdentityReply {}
}
