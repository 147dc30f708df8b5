package io.cyxcloud.placement.row;

/**
 * Maps an access key to its user.
 *
 * @param user name of the user that owns the key
 */
public record AccessKeyOwnerRow(String user) {}
