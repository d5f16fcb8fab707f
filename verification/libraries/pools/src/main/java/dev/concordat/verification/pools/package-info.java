/** Tests of the starter on every supported connection pool and JDBC proxy. */
@NullMarked
package dev.concordat.verification.pools;

import org.jspecify.annotations.NullMarked;
