/** The admin API: its route table, authorization and OpenAPI document. */
@NullMarked
package io.cyxcloud.admin;

import org.jspecify.annotations.NullMarked;
