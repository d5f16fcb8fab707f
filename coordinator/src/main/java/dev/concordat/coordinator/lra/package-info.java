/**
 * A coordinator for MicroProfile Long Running Actions (LRA), with Narayana's HTTP API. A top-level LRA and everything
 * nested in it are one replicated document, so the state machine has no LRA rules (ADR 83).
 */
@NullMarked
package dev.concordat.coordinator.lra;

import org.jspecify.annotations.NullMarked;
