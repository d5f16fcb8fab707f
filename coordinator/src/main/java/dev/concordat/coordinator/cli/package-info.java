/**
 * The jar's operator commands. They inspect a running cluster, report problems with next steps, and perform a few safe
 * actions. Evaluation and formatting are pure; {@code ClusterSurvey} and the commands send the requests.
 */
@NullMarked
package dev.concordat.coordinator.cli;

import org.jspecify.annotations.NullMarked;
