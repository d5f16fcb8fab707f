/** Tests of the fault schedule generator. */
@NullMarked
package dev.concordat.verification.chaos.schedule;

import org.jspecify.annotations.NullMarked;
