/**
 * The operator's commands of this jar: they look at a running cluster, say what is wrong with it and what to do next, and
 * do the few things that are safe. What is judged and written is pure; {@code Survey} and the commands ask.
 */
@NullMarked
package dev.concordat.coordinator.cli;

import org.jspecify.annotations.NullMarked;
