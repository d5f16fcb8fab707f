/**
 * JMH microbenchmarks for single steps of a commit: the headers between services, a log entry and a state machine
 * command. None of them blocks.
 */
@NullMarked
package dev.concordat.verification.benchmark.step;

import org.jspecify.annotations.NullMarked;
