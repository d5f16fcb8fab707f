/** Tests the starter with third-party libraries, in one application. */
@NullMarked
package dev.concordat.verification.libraries;

import org.jspecify.annotations.NullMarked;
