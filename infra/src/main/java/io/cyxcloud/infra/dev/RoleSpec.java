package io.cyxcloud.infra.dev;

import io.cyxcloud.infra.config.ConfigLoader;
import io.cyxcloud.infra.roles.RoleKind;

/**
 * One role of a development cluster.
 * @param name unique in the cluster: the node id for a node, otherwise derived from the kind
 * @param config the role's complete configuration
 */
record RoleSpec(String name, RoleKind kind, ConfigLoader config) {}
