/** Those tests of the virtual hosts that do not require root. */
@NullMarked
package dev.concordat.verification.chaos.host;

import org.jspecify.annotations.NullMarked;
