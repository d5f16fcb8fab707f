/** The service that has the customers and their payments. */
@NullMarked
package dev.concordat.verification.benchmark.tpcc.customers;

import org.jspecify.annotations.NullMarked;
