/** Tests of what a thread is bound to, and of work that it hands over. */
@NullMarked
package dev.concordat.participant.internal.context;

import org.jspecify.annotations.NullMarked;
