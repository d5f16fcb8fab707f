/** Tests of the pure branch rules, without Spring or databases. */
@NullMarked
package dev.concordat.participant.internal.branch;

import org.jspecify.annotations.NullMarked;
