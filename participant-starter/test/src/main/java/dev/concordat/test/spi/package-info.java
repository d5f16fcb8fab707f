/** The contract test for implementations of the participant SPI. */
@NullMarked
package dev.concordat.test.spi;

import org.jspecify.annotations.NullMarked;
