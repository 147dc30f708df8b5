package io.cyxcloud.cli.dev;

import io.cyxcloud.server.config.ConfigLoader;
import io.cyxcloud.server.roles.RoleKind;

/**
 * One role of a development cluster.
 *
 * @param name unique in the cluster: the node id for a node, otherwise derived from the kind
 * @param config the role's complete configuration
 */
record RoleSpec(String name, RoleKind kind, ConfigLoader config) {}
