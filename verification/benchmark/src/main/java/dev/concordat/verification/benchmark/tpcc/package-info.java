/**
 * New-Order and Payment, derived from TPC-C 5.11. Comments cite its clauses. The services use no product's API.
 * They lock rows with native queries, because Seata 2.0.0 cannot parse the SQL that Hibernate generates for {@code @Lock}.
 */
@NullMarked
package dev.concordat.verification.benchmark.tpcc;

import org.jspecify.annotations.NullMarked;
