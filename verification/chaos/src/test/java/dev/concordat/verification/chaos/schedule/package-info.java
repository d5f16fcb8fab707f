/** Tests of how faults are drawn. */
@NullMarked
package dev.concordat.verification.chaos.schedule;

import org.jspecify.annotations.NullMarked;
