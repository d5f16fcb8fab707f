/** Tests of propagating the scope to other threads. */
@NullMarked
package dev.concordat.participant.internal.threads;

import org.jspecify.annotations.NullMarked;
