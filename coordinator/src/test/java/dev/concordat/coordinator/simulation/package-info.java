/**
 * A deterministic simulation of the protocol, in one thread under a virtual clock, from one seed. The production parts
 * (the state machine, the plans of coordinator and starter, codecs, API responses) run on a simulated log, network,
 * databases and clocks with injected faults. For the split between real and modelled parts, see docs/testing.md, The
 * simulation, and {@link dev.concordat.coordinator.simulation.SimulatedService}.
 */
@NullMarked
package dev.concordat.coordinator.simulation;

import org.jspecify.annotations.NullMarked;
