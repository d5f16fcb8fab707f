/**
 * The REST API (contract.md 2). Its controllers parse requests strictly, pass them to the runtime, and convert the
 * results to views and problem details. They make no decisions.
 */
@NullMarked
package dev.concordat.coordinator.rest;

import org.jspecify.annotations.NullMarked;
