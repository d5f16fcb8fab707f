/** Carries the transaction context through Reactor's pipelines, and observes who subscribes to them. */
@NullMarked
package dev.concordat.participant.internal.adapter.reactor;

import org.jspecify.annotations.NullMarked;
