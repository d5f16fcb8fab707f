/** Transaction locks and timed locks, their adapters for ShedLock and Spring Integration, and reports of lock waits. */
@NullMarked
package dev.concordat.participant.internal.feature.lock;

import org.jspecify.annotations.NullMarked;
