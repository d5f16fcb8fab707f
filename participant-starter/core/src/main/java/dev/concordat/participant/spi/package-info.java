/** The service provider interface through which other kinds of resources participate in global transactions. */
@NullMarked
package dev.concordat.participant.spi;

import org.jspecify.annotations.NullMarked;
