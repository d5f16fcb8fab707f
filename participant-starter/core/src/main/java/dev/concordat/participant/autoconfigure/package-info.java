/**
 * Properties, conditions and beans, and the run-time services that find and wrap data sources. Imports all other
 * packages, and is imported by none.
 */
@NullMarked
package dev.concordat.participant.autoconfigure;

import org.jspecify.annotations.NullMarked;
