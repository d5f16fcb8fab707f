/** Tests of every audit rule, each with cases that trigger it and cases that do not. */
@NullMarked
package dev.concordat.coordinator.cli.audit.rules;

import org.jspecify.annotations.NullMarked;
