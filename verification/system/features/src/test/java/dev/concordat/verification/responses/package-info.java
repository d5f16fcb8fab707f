/** Compares generated servlet responses inside and outside a global transaction, on real containers. */
@NullMarked
package dev.concordat.verification.responses;

import org.jspecify.annotations.NullMarked;
