/** A small service that increments a number. */
@NullMarked
package dev.concordat.verification.counter;

import org.jspecify.annotations.NullMarked;
