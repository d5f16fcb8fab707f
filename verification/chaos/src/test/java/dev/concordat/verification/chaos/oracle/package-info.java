/** Tests of the checkers: the histories that they must accept and the violations that they must detect. */
@NullMarked
package dev.concordat.verification.chaos.oracle;

import org.jspecify.annotations.NullMarked;
