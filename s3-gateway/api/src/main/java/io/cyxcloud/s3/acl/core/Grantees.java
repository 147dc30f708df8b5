package io.cyxcloud.s3.acl.core;

import io.cyxcloud.events.object.Grant;
import io.cyxcloud.s3.protocol.core.S3Error;
import java.util.regex.Pattern;

/** Converts between the grantee names that clients send and the stored ones. */
final class Grantees {
    private static final String GROUPS = "http://acs.amazonaws.com/groups/global/";
    private static final String LOG_DELIVERY = "http://acs.amazonaws.com/groups/s3/LogDelivery";
    private static final Pattern ID = Pattern.compile("[0-9a-f]{64}");

    private Grantees() {}

    /**
     * Validates a canonical user id.
     *
     * @param owner an id that is accepted in any format, because the root key's id is configurable
     * @throws io.cyxcloud.s3.protocol.core.S3Exception InvalidArgument
     */
    static String ofId(String id, String owner) {
        if (!id.equals(owner) && !ID.matcher(id).matches()) {
            throw S3Error.INVALID_ARGUMENT
                    .failure("Invalid id")
                    .with("ArgumentName", "CanonicalUser/ID")
                    .with("ArgumentValue", id);
        }
        return id;
    }

    /**
     * Returns the group with this URI.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception InvalidArgument
     */
    static String ofUri(String uri) {
        return switch (uri) {
            case GROUPS + Grant.ALL_USERS -> Grant.ALL_USERS;
            case GROUPS + Grant.AUTHENTICATED_USERS -> Grant.AUTHENTICATED_USERS;
            case LOG_DELIVERY -> Grant.LOG_DELIVERY;
            default ->
                    throw S3Error.INVALID_ARGUMENT
                            .failure("Invalid group uri")
                            .with("ArgumentName", "Group/URI")
                            .with("ArgumentValue", uri);
        };
    }

    /** Returns the URI of a group. */
    static String uri(String group) {
        return group.equals(Grant.LOG_DELIVERY) ? LOG_DELIVERY : GROUPS + group;
    }
}
