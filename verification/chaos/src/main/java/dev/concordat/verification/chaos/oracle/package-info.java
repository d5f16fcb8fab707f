/**
 * Clients that generate load, and the checkers that verify their recorded histories. They depend only on the public
 * API, not on the injected faults.
 */
@NullMarked
package dev.concordat.verification.chaos.oracle;

import org.jspecify.annotations.NullMarked;
