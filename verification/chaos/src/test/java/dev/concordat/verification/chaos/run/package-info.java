/** Tests of the flags of a chaos run. */
@NullMarked
package dev.concordat.verification.chaos.run;

import org.jspecify.annotations.NullMarked;
