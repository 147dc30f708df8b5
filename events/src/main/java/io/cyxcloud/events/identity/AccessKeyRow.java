package io.cyxcloud.events.identity;

/** An access key of a user. The secret is stored only in the event that created the key. */
public record AccessKeyRow(String accessKey, AccessKeyStatus status, long createdMs) {}
