package io.cyxcloud.server.machine.run;

import io.cyxcloud.server.config.ConfigLoader;
import io.cyxcloud.server.roles.RoleKind;

/**
 * One role of a process that runs several.
 *
 * @param name unique in the cluster: the node id for a node, otherwise derived from the kind
 * @param config the role's complete configuration
 */
public record RoleSpec(String name, RoleKind kind, ConfigLoader config) {}
