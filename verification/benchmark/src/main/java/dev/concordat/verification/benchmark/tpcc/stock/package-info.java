/** The service that has the items and their stock. */
@NullMarked
package dev.concordat.verification.benchmark.tpcc.stock;

import org.jspecify.annotations.NullMarked;
