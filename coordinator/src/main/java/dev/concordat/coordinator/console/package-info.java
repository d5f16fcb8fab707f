/**
 * The web console: its pages and one live feed shared by all viewers. It shows this node's applied state and decides
 * nothing; user actions go through the API like those of any client.
 */
@NullMarked
package dev.concordat.coordinator.console;

import org.jspecify.annotations.NullMarked;
