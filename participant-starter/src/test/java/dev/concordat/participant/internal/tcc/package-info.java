/** Tests of TCC declarations that need no database server. */
@NullMarked
package dev.concordat.participant.internal.tcc;

import org.jspecify.annotations.NullMarked;
