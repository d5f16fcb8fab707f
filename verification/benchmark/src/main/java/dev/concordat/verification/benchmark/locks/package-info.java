/** Compares timed locks with the lock API of etcd. */
@NullMarked
package dev.concordat.verification.benchmark.locks;

import org.jspecify.annotations.NullMarked;
