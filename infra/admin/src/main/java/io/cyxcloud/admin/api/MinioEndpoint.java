package io.cyxcloud.admin.api;

import io.cyxcloud.s3.protocol.core.RequestHead;
import java.util.Optional;
import java.util.stream.Stream;

/** The calls of MinIO's admin protocol that are served. */
public enum MinioEndpoint {
    ADD_USER("PUT add-user"),
    REMOVE_USER("DELETE remove-user"),
    LIST_USERS("GET list-users"),
    USER_INFO("GET user-info"),
    SET_USER_STATUS("PUT set-user-status"),
    UPDATE_GROUP_MEMBERS("PUT update-group-members"),
    GROUPS("GET groups"),
    GROUP("GET group"),
    SET_GROUP_STATUS("PUT set-group-status"),
    ADD_CANNED_POLICY("PUT add-canned-policy"),
    REMOVE_CANNED_POLICY("DELETE remove-canned-policy"),
    LIST_CANNED_POLICIES("GET list-canned-policies"),
    INFO_CANNED_POLICY("GET info-canned-policy"),
    SET_USER_OR_GROUP_POLICY("PUT set-user-or-group-policy"),
    ATTACH("POST idp/builtin/policy/attach"),
    DETACH("POST idp/builtin/policy/detach"),
    POLICY_ENTITIES("GET idp/builtin/policy-entities"),
    ADD_SERVICE_ACCOUNT("PUT add-service-account"),
    UPDATE_SERVICE_ACCOUNT("POST update-service-account"),
    DELETE_SERVICE_ACCOUNT("DELETE delete-service-account"),
    INFO_SERVICE_ACCOUNT("GET info-service-account"),
    INFO_ACCESS_KEY("GET info-access-key"),
    LIST_SERVICE_ACCOUNTS("GET list-service-accounts"),
    LIST_ACCESS_KEYS_BULK("GET list-access-keys-bulk"),
    SET_BUCKET_QUOTA("PUT set-bucket-quota"),
    GET_BUCKET_QUOTA("GET get-bucket-quota"),
    ACCOUNTINFO("GET accountinfo"),
    DATAUSAGEINFO("GET datausageinfo"),
    INFO("GET info"),
    TIER("GET tier"),
    TIER_STATS("GET tier-stats");

    private final String request;

    MinioEndpoint(String request) {
        this.request = request;
    }

    /** Returns the endpoint with a request's method and path. */
    public static Optional<MinioEndpoint> of(RequestHead head) {
        String request = head.method() + " " + head.path().replaceFirst("^/minio/admin/v[34]/", "");
        return Stream.of(values()).filter(one -> one.request.equals(request)).findFirst();
    }

    /** Returns the last path segment, which names the call in the access log. */
    public String operation() {
        return request.replaceFirst(".*[ /]", "");
    }
}
