/** Tests of the dialect for MySQL and MariaDB. */
@NullMarked
package dev.concordat.participant.internal.jdbc.mysql;

import org.jspecify.annotations.NullMarked;
