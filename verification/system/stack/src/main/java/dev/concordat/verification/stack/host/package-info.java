/** Hosts in network namespaces, for the tests that need Linux and root. */
@NullMarked
package dev.concordat.verification.stack.host;

import org.jspecify.annotations.NullMarked;
