/** Tests of the fence table. */
@NullMarked
package dev.concordat.participant.internal.jdbc.fence;

import org.jspecify.annotations.NullMarked;
