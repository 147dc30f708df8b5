/** Scans the shards of full disks and orders moves to emptier ones. */
@NullMarked
package io.cyxcloud.repair.balance;

import org.jspecify.annotations.NullMarked;
