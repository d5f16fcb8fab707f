/** Failure analyzers that explain a failed start. */
@NullMarked
package dev.concordat.participant.internal.spring.diagnostics;

import org.jspecify.annotations.NullMarked;
