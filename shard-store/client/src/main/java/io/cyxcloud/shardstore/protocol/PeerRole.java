package io.cyxcloud.shardstore.protocol;

import java.util.Locale;

/** The role in a process's certificate, which determines its permissions. */
public enum PeerRole {
    DISK,
    GATEWAY,
    METADATA,
    REPAIR,
    OPERATOR,
    /** Forwards connections and has no shard permissions. */
    RELAY,
    BROKER,
    /** Serves the admin API, and therefore has an operator's permissions. */
    CONSOLE,
    PROJECTION,
    /** A person or tool that reads events from the log. */
    ANALYST,
    /** Runs jobs and delivers notifications. */
    WORKER;

    /** Returns whether the role may store shards. */
    public boolean mayPut() {
        return switch (this) {
            case DISK, GATEWAY, METADATA, REPAIR, OPERATOR, CONSOLE, WORKER -> true;
            case RELAY, BROKER, PROJECTION, ANALYST -> false;
        };
    }

    /** Returns whether the role may read and stat shards. */
    public boolean mayGet() {
        return switch (this) {
            case DISK, GATEWAY, METADATA, REPAIR, OPERATOR, CONSOLE, WORKER -> true;
            case RELAY, BROKER, PROJECTION, ANALYST -> false;
        };
    }

    /** Returns whether the role may delete shards. */
    public boolean mayDelete() {
        return switch (this) {
            case METADATA, REPAIR, OPERATOR, CONSOLE -> true;
            case DISK, GATEWAY, RELAY, WORKER -> false;
            case BROKER, PROJECTION, ANALYST -> false;
        };
    }

    /** Returns whether the role may list and verify shards. */
    public boolean mayInspect() {
        return switch (this) {
            // A worker rewrites backup files, whose shards only a listing finds after a recovery.
            case DISK, METADATA, REPAIR, OPERATOR, CONSOLE, WORKER -> true;
            case GATEWAY, RELAY -> false;
            case BROKER, PROJECTION, ANALYST -> false;
        };
    }

    /** Returns the lower-case name used in {@code cyx://ROLE/NAME}. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Parses a lower-case role name. Throws IllegalArgumentException if it is unknown. */
    public static PeerRole parse(String text) {
        for (PeerRole role : values()) {
            if (role.text().equals(text)) {
                return role;
            }
        }
        throw new IllegalArgumentException("'" + text + "' is not a role");
    }
}
