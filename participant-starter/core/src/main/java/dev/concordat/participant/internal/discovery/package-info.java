/** Finds coordinators in service registries, and decides which of the entries are trusted. */
@NullMarked
package dev.concordat.participant.internal.discovery;

import org.jspecify.annotations.NullMarked;
