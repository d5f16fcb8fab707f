/**
 * The jar's {@code audit} command. It reads the participants' databases, queries the coordinators, and reports
 * contradictions. It shares nothing with a running node and is read-only.
 */
@NullMarked
package dev.concordat.coordinator.cli.audit;

import org.jspecify.annotations.NullMarked;
