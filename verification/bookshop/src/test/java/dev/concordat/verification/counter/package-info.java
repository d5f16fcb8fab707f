/** A small service that increments a number, and black-box tests that run it as real processes. */
@NullMarked
package dev.concordat.verification.counter;

import org.jspecify.annotations.NullMarked;
