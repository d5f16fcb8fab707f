/**
 * End-to-end tests that run the production processes against real databases. Faults are injected from outside, with
 * signals and with proxies between the processes.
 */
@NullMarked
package dev.concordat.verification.e2e;

import org.jspecify.annotations.NullMarked;
