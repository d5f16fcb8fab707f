/** Installs the propagation adapters in the application's HTTP clients. */
@NullMarked
package dev.concordat.participant.internal.propagation;

import org.jspecify.annotations.NullMarked;
