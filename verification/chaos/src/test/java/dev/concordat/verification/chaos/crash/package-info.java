/**
 * The crash matrix: real processes are killed, paused, lose power or throw at named points of the code, and the system
 * must recover correctly. The points are rules for an agent that only these tests attach, so the shipped code contains
 * none of them.
 */
@NullMarked
package dev.concordat.verification.chaos.crash;

import org.jspecify.annotations.NullMarked;
