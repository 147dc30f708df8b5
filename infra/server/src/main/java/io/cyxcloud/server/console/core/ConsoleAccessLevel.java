package io.cyxcloud.server.console.core;

/** The data that a signed-in user may view. */
public enum ConsoleAccessLevel {
    EVERYTHING,

    /** Node health, chunk health and load, but no stored data. */
    HEALTH
}
