/**
 * Authentication and authorization on the brokers: mutual TLS, and the permissions of each role.
 */
@NullMarked
package io.cyxcloud.server.access;

import org.jspecify.annotations.NullMarked;
