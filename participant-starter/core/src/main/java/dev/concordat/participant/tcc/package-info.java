/** Try-confirm-cancel branches, for work that cannot be a prepared transaction. */
@NullMarked
package dev.concordat.participant.tcc;

import org.jspecify.annotations.NullMarked;
