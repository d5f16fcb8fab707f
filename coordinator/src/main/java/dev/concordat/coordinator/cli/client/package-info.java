/**
 * How the commands of this jar reach a running cluster: by its API, as any client, with secrets from the environment.
 * Whatever is to be said to coordinators is said here, so that a certificate or another way to log in has one place.
 */
@NullMarked
package dev.concordat.coordinator.cli.client;

import org.jspecify.annotations.NullMarked;
