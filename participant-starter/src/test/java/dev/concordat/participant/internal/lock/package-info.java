/** Tests of the lock client and its adapters. */
@NullMarked
package dev.concordat.participant.internal.lock;

import org.jspecify.annotations.NullMarked;
