/** Tests of the patched classes that replace Ratis utility classes. */
@NullMarked
package org.apache.ratis.util;

import org.jspecify.annotations.NullMarked;
