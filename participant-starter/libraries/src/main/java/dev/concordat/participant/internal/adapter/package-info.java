/** The hooks into optional libraries, one package per library. */
@NullMarked
package dev.concordat.participant.internal.adapter;

import org.jspecify.annotations.NullMarked;
