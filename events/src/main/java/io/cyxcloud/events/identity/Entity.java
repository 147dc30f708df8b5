package io.cyxcloud.events.identity;

/** An IAM user, group, role or managed policy. Names are unique within a kind. */
public record Entity(EntityKind kind, String name) {
    public static Entity user(String name) {
        return new Entity(EntityKind.USER, name);
    }

    public static Entity group(String name) {
        return new Entity(EntityKind.GROUP, name);
    }

    public static Entity role(String name) {
        return new Entity(EntityKind.ROLE, name);
    }

    public static Entity policy(String name) {
        return new Entity(EntityKind.POLICY, name);
    }
}
