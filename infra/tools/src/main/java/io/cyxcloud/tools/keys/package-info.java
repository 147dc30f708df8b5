/** Finds what needs old versions of key-encryption keys, and moves it to the current ones. */
@NullMarked
package io.cyxcloud.tools.keys;

import org.jspecify.annotations.NullMarked;
