/**
 * The pure part of the audit, which turns database rows and coordinator responses into findings. It uses no clock or
 * I/O.
 */
@NullMarked
package dev.concordat.coordinator.cli.audit.rules;

import org.jspecify.annotations.NullMarked;
