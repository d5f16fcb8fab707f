/** Tests of the patched class that replaces a Ratis server class. */
@NullMarked
package org.apache.ratis.server.impl;

import org.jspecify.annotations.NullMarked;
