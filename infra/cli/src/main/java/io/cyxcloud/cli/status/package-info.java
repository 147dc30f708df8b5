/** Commands that report cluster status and storage classes. */
@NullMarked
package io.cyxcloud.cli.status;

import org.jspecify.annotations.NullMarked;
