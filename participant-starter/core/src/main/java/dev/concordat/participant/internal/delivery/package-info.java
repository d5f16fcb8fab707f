/** How prepare, commit and abort reach this instance: by polling, or by callbacks that are monitored; from startup until shutdown. */
@NullMarked
package dev.concordat.participant.internal.delivery;

import org.jspecify.annotations.NullMarked;
