/**
 * The client through which the jar's commands reach a running cluster. It uses the public API, with secrets from the
 * environment. All requests to coordinators go through it, so that authentication is implemented in one place.
 */
@NullMarked
package dev.concordat.coordinator.cli.client;

import org.jspecify.annotations.NullMarked;
