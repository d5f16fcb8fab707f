/** Tests of the LRA coordinator without HTTP. */
@NullMarked
package dev.concordat.coordinator.lra;

import org.jspecify.annotations.NullMarked;
