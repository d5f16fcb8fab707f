/** Transactional messages: sends inside a global transaction are published after its commit. */
@NullMarked
package dev.concordat.outbox;

import org.jspecify.annotations.NullMarked;
