/** The dialect for MySQL and MariaDB: XA statements, error codes, driver calls, the fence and the startup checks. */
@NullMarked
package dev.concordat.participant.internal.jdbc.mysql;

import org.jspecify.annotations.NullMarked;
