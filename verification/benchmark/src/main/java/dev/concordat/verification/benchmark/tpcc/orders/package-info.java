/** The service that has the warehouses, districts and orders, and calls the other two. */
@NullMarked
package dev.concordat.verification.benchmark.tpcc.orders;

import org.jspecify.annotations.NullMarked;
