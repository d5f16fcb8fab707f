/** This node's health indicators and metrics, which only observe and decide nothing. */
@NullMarked
package dev.concordat.coordinator.observability;

import org.jspecify.annotations.NullMarked;
