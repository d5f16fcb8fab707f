/** An application that only begins global transactions. */
@NullMarked
package dev.concordat.participant.nodatabase;

import org.jspecify.annotations.NullMarked;
