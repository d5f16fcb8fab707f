/**
 * What single steps of a commit cost, by JMH: the headers between services, an entry of the log, a command of the core. None of
 * them waits for anything; what a whole transaction costs is said by {@link dev.concordat.verification.benchmark.Cost}.
 */
@NullMarked
package dev.concordat.verification.benchmark.step;

import org.jspecify.annotations.NullMarked;
