package io.cyxcloud.events.object;

/**
 * One entry of an ACL.
 *
 * @param grantee an owner id, or one of the groups AllUsers, AuthenticatedUsers and LogDelivery
 */
public record Grant(String grantee, Permission permission) {
    /** The group of all requesters, including anonymous ones. No owner id has this value. */
    public static final String ALL_USERS = "AllUsers";

    /** The group of all requesters with a valid signature. */
    public static final String AUTHENTICATED_USERS = "AuthenticatedUsers";

    /** Amazon's log delivery group. CyxCloud does not need it to deliver bucket logs. */
    public static final String LOG_DELIVERY = "LogDelivery";

    public Grant {
        if (grantee.isEmpty()) {
            throw new IllegalArgumentException("grantee must not be empty");
        }
    }

    /** Returns whether the grantee is a predefined group. */
    public boolean isToGroup() {
        return isPublic() || grantee.equals(LOG_DELIVERY);
    }

    /** Returns whether the grantee is all users or all authenticated users. */
    public boolean isPublic() {
        return grantee.equals(ALL_USERS) || grantee.equals(AUTHENTICATED_USERS);
    }
}
