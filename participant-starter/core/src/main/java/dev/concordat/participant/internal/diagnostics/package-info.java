/** Failure analyzers that explain a failed start. */
@NullMarked
package dev.concordat.participant.internal.diagnostics;

import org.jspecify.annotations.NullMarked;
