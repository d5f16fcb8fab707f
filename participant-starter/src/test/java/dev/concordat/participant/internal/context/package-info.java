/** Tests of a thread's transaction context and of its propagation to other threads. */
@NullMarked
package dev.concordat.participant.internal.context;

import org.jspecify.annotations.NullMarked;
