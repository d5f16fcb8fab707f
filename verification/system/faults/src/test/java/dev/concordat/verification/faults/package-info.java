/**
 * A shop of four services with the README's settings and default pools, and the faults of its processes and database
 * servers. The services have no crash points: a proxy pauses a transaction at one of its SQL statements.
 */
@NullMarked
package dev.concordat.verification.faults;

import org.jspecify.annotations.NullMarked;
