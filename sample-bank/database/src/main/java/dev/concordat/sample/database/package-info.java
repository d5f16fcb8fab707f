/** The PostgreSQL server of the demo and of the services' tests. */
@NullMarked
package dev.concordat.sample.database;

import org.jspecify.annotations.NullMarked;
