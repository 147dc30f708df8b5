package io.cyxcloud.events.identity;

/**
 * The IAM error with which an identity command was rejected. Every replay gives the same result.
 */
public enum IdentityRejection {
    ENTITY_ALREADY_EXISTS,
    NO_SUCH_ENTITY,
    /** The entity is still in use, such as a user that has access keys. */
    DELETE_CONFLICT,
    /** A limit was exceeded, such as the number of users or of keys per user. */
    LIMIT_EXCEEDED,
    INVALID_INPUT
}
