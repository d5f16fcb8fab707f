/** Commits a transaction with one local branch without the coordinators. */
@NullMarked
package dev.concordat.participant.internal.feature.onephase;

import org.jspecify.annotations.NullMarked;
