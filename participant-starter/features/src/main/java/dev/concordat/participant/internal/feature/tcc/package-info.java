/** Runs the tries and handlers of TCC branches, and keeps their records in the application's database. */
@NullMarked
package dev.concordat.participant.internal.feature.tcc;

import org.jspecify.annotations.NullMarked;
