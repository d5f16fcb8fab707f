/** Tests the starter with third-party libraries, in one application that runs in strict mode. */
@NullMarked
package dev.concordat.verification.libraries;

import org.jspecify.annotations.NullMarked;
