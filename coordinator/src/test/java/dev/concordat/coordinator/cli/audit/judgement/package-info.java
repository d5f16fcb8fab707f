/** Tests of every rule of the judgement, seen red and green. */
@NullMarked
package dev.concordat.coordinator.cli.audit.judgement;

import org.jspecify.annotations.NullMarked;
