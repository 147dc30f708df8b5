/** Real clusters and brokers for tests, the JUnit extensions that share them, and their clients. */
@NullMarked
package io.cyxcloud.testkit.cluster;

import org.jspecify.annotations.NullMarked;
