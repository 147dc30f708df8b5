/** Read-only checks of an installation, each with a remedy. */
@NullMarked
package io.cyxcloud.cli.doctor;

import org.jspecify.annotations.NullMarked;
