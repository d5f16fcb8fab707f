/**
 * Infrastructure for tests, benchmarks and the demo: PostgreSQL servers, child processes that exit with the JVM that
 * started them, certificates and profiling. It contains no logic of the sample or of Concordat itself.
 */
@NullMarked
package dev.concordat.verification.support;

import org.jspecify.annotations.NullMarked;
