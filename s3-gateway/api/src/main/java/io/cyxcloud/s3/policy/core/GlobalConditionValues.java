package io.cyxcloud.s3.policy.core;

import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.RequestHead;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the global {@code aws:} condition keys that do not depend on the service.
 *
 * @param nowMs the request time in Unix ms, or {@link #ANY_TIME}
 */
public record GlobalConditionValues(RequestHead head, Requester requester, Peer peer, long nowMs)
        implements ConditionValues {
    /** Leaves the time unknown, so that only what is allowed at all times passes. */
    public static final long ANY_TIME = -1;

    private static final long MS_PER_S = 1000;

    @Override
    public @Nullable String find(ConditionKey key, String tag) {
        return switch (key) {
            case CURRENT_TIME -> IsoTime.format(nowMs);
            case EPOCH_TIME -> Long.toString(nowMs / MS_PER_S);
            case PRINCIPAL_ACCOUNT ->
                    Objects.requireNonNullElse(requester.accountId(), Requester.ANONYMOUS_ID);
            case USER_ID -> Objects.requireNonNullElse(requester.ownerId(), Requester.ANONYMOUS_ID);
            case PRINCIPAL_TAG -> requester.labels().tag(tag);
            case PRINCIPAL_TYPE -> principalType();
            case PRINCIPAL_IS_AWS_SERVICE -> requester.ownerId() == null ? null : "false";
            case VIA_AWS_SERVICE -> "false";
            case MULTI_FACTOR_AUTH_PRESENT -> requester.tokenIssueMs() == 0 ? null : "false";
            case TOKEN_ISSUE_TIME ->
                    requester.tokenIssueMs() == 0 ? null : IsoTime.format(requester.tokenIssueMs());
            case PRINCIPAL_ARN -> requester.arn();
            case USER_NAME -> requester.userName().isEmpty() ? null : requester.userName();
            case REFERER -> head.headers().first("referer");
            case USER_AGENT -> head.headers().first("user-agent");
            case SECURE_TRANSPORT -> Boolean.toString(peer.secure());
            case SOURCE_IP -> peer.address();
            default -> null;
        };
    }

    /** IAM requests and entities have tags, but policies cannot see them. */
    @Override
    public boolean isUnknown(ConditionKey key) {
        return key == ConditionKey.REQUEST_TAG
                || key == ConditionKey.TAG_KEYS
                || key == ConditionKey.RESOURCE_TAG
                || isUnknownTime(key);
    }

    /** Returns whether the key is the request time, and that is {@link #ANY_TIME}. */
    public boolean isUnknownTime(ConditionKey key) {
        return nowMs == ANY_TIME
                && (key == ConditionKey.CURRENT_TIME || key == ConditionKey.EPOCH_TIME);
    }

    private String principalType() {
        if (requester.ownerId() == null) {
            return "Anonymous";
        }
        if (!requester.roleName().isEmpty()) {
            return "AssumedRole";
        }
        return requester.userName().isEmpty() ? "Account" : "User";
    }
}
